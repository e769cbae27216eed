import { expect, test, vi } from 'vitest';
import { isInServiceSandbox, isRunningAsService } from '../../../src/system/host/detect-service.ts';

test.each([
  { who: 'a sandboxed service', ppid: 1, view: 'own', isService: true, isSandboxed: true },
  { who: 'a service without its sandbox', ppid: 1, view: '', isService: true, isSandboxed: false },
  {
    who: 'a command that has only inherited the variables',
    ppid: 700,
    view: 'own',
    isService: false,
    isSandboxed: false,
  },
])('recognises $who', ({ ppid, view, isService, isSandboxed }) => {
  vi.stubGlobal('process', { ppid, env: { INVOCATION_ID: 'abc', MUSTER_VIEW: view } });
  const detected = { isService: isRunningAsService(), isSandboxed: isInServiceSandbox() };
  vi.unstubAllGlobals();
  expect(detected).toEqual({ isService, isSandboxed });
});
