import { askCrmMon, askNodeName, type Tools } from '../../../cluster/crm-mon.ts';
import { askLiveCib } from '../../../cluster/live-cib.ts';
import { sceneOf, type Scene } from './scene.ts';

export interface LocalScene {
  readonly snapshot: Scene;
  /** The name of this node in the cluster. */
  readonly name: string;
}

/** Asks the running cluster for its state and configuration. Returns undefined if pacemaker does not answer. */
export async function askScene(tools: Tools, signal: AbortSignal): Promise<LocalScene | undefined> {
  const [view, cib, name] = await Promise.all([
    askCrmMon(tools, signal),
    askLiveCib(tools, signal),
    askNodeName(tools, signal, 5000),
  ]);
  if ('reason' in view || cib === undefined || name === undefined) return undefined;
  return { snapshot: sceneOf(view, cib), name };
}
