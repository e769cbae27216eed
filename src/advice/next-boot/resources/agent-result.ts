/**
 * Judges the answer of an agent. The exit status decides whether something is wrong. Its message only tells root where
 * to look, because the sandbox and a passive node hide much from a sound agent.
 */
import type { CibResource } from '../../../cluster/pacemaker/cib.ts';
import { canonicalizeIpAddress } from '../../../lib/ip-address.ts';
import { redactConfigText } from '../../../lib/text/redact.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import { replaceControlCharacters } from '../../../lib/text/terminal-text.ts';
import { programSearchPath } from '../../../system/ports.ts';
import {
  createCannotRunResourceEffect,
  createNextBootWarning,
  type FindingWithBootEffect,
} from '../../checks/result.ts';
import { checkPassed, inconclusiveOutcome, passedWithLimitation, type CheckOutcome } from '../check-outcome.ts';
import type { NextBootContext } from '../context.ts';
import { resolveSymlinks } from '../storage/resolve-path.ts';
import { isExecutableFile } from '../units/needed-units.ts';
import { listResourceAgentPaths } from './agent-files.ts';
import {
  isPathProvidedByOtherResource,
  judgeMissingResourcePath,
  listPathParameters,
  listPredecessorsNotRunningHere,
  passedAsProvidedByOtherResource,
} from './missing-paths.ts';

interface AgentValidationResult {
  readonly resource: CibResource;
  readonly exitCode: number;
  readonly output: string;
}

const notInstalledExitCode = 5;
/** A higher status is an error of crm_resource or of the shell. */
const highestOcfStatus = 9;

export async function judgeAgentValidation(
  answer: AgentValidationResult,
  node: NextBootContext,
): Promise<CheckOutcome> {
  const { resource, exitCode, output } = answer;
  if (exitCode === 0) return checkPassed;
  if (exitCode > highestOcfStatus)
    return inconclusiveOutcome(`the validation of ${resource.id} ended with status ${exitCode}`);
  if (exitCode === notInstalledExitCode) return judgeNotInstalled(answer, node);

  // Sound agents fail in many ways without network and rights, but none of these makes a file vanish.
  const paths = extractPaths(parseExitReason(output) ?? '', resource);
  const missing = await findMissingPath(paths, node);
  if (missing === undefined) return checkPassed;
  const limit = await findLimitation(paths, answer, node);
  return (
    limit ?? inconclusiveOutcome(`the agent of ${resource.id} fails here, and names ${missing}, which does not exist`)
  );
}

async function judgeNotInstalled(answer: AgentValidationResult, node: NextBootContext): Promise<CheckOutcome> {
  const { resource, output } = answer;
  const message = parseExitReason(output) ?? findLastAgentLine(output);
  if (message === undefined)
    return (
      (await findLimitation(listPathParameters(resource), answer, node)) ?? buildDoubt(resource, 'it gives no reason')
    );

  // This is the fixed form of `check_binary` in the library of all shell agents.
  const command = /couldn't find command: (\S+)/.exec(message)?.[1];
  if (command !== undefined) return judgeCommand(command, resource, node);

  const paths = extractPaths(message, resource);
  const limit = await findLimitation(paths, answer, node);
  if (limit) return limit;
  const missing = await findMissingPath(paths, node);
  if (missing !== undefined)
    return judgeMissingResourcePath(missing, resource.id, buildFinding(resource, `${missing} does not exist`), node);

  const isDueToSandbox = (await namesPrivateProgram(paths, node)) || (await namesNetwork(message, node));
  return isDueToSandbox ? passWithSandboxLimitation(resource) : buildDoubt(resource, message);
}

async function judgeCommand(command: string, resource: CibResource, node: NextBootContext): Promise<CheckOutcome> {
  const isBare = !command.startsWith('/');
  const candidates = isBare ? programSearchPath.map(folder => `${folder}/${command}`) : [command];
  for (const path of candidates) {
    if (await isExecutableFile(path, node)) return passWithSandboxLimitation(resource);
    if (await isPathProvidedByOtherResource(path, resource.id, node))
      return passedAsProvidedByOtherResource(resource.id);
  }

  const fault = `the program ${command} is missing or not executable`;
  const [script = ''] = listResourceAgentPaths(resource.agent);
  const hasOwnSearchPath = isBare && /\bPATH=/.test((await node.files.read(script)) ?? '');
  if (!hasOwnSearchPath)
    return judgeMissingResourcePath(candidates.at(-1) ?? command, resource.id, buildFinding(resource, fault), node);
  const earlier = await listPredecessorsNotRunningHere(resource.id, node);
  return earlier.flatMap(listPathParameters).length > 0
    ? passedAsProvidedByOtherResource(resource.id)
    : buildDoubt(resource, fault);
}

/** The library of apache, VirtualDomain and others adds a fixed sentence after the agent's own reason. */
function parseExitReason(output: string): string | undefined {
  return output.match(/(?<=ocf-exit-reason:)(?!environment is invalid,).+/g)?.at(-1);
}

const pacemakerLine = /^(crm_resource:|Operation validate|\(\w+\)\s|error: Could not connect)|_validate-all_0/;

function findLastAgentLine(output: string): string | undefined {
  // Pacemaker 2.0 puts the name of the stream before each line, and the agents' library puts the time.
  const lines = output.split('\n').map(line =>
    line
      .replace(/^ > +std(out|err):/, '')
      .replace(/^.*\d ERROR:/, '')
      .trim(),
  );
  return lines.findLast(line => line !== '' && !pacemakerLine.test(line));
}

function extractPaths(message: string, resource: CibResource): string[] {
  const withBlanks = listPathParameters(resource).filter(path => path.includes(' ') && message.includes(path));
  const bare = message.match(/(?<=^|[\s"'`\u2018[(=])\/[\p{L}\w.@+~/-]*[\p{L}\w]/gu) ?? [];
  return [...withBlanks, ...bare.filter(path => !withBlanks.some(whole => whole.startsWith(`${path} `)))];
}

/** The files of the kernel prove nothing, because a start may load their module. */
async function findMissingPath(paths: readonly string[], { files }: NextBootContext): Promise<string | undefined> {
  for (const path of paths) {
    if (!/^\/(proc|sys|dev)\//.test(path) && (await files.type(path)) === undefined) return path;
  }
  return undefined;
}

const emptiedBySandbox = /^\/(run|tmp|var\/tmp|dev\/shm)\//;
const refusedByKernel = /\b(mkdir|touch|install): .*(Permission denied|Read-only file system)/;

/** Returns a limit if the sandbox hides one of the paths or forbids making it, or if another resource brings it. */
async function findLimitation(
  paths: readonly string[],
  { resource, output }: AgentValidationResult,
  node: NextBootContext,
): Promise<CheckOutcome | undefined> {
  const refused = output
    .split('\n')
    .filter(line => refusedByKernel.test(line))
    .flatMap(line => extractPaths(line, resource));
  for (const path of paths) {
    if (await isPathProvidedByOtherResource(path, resource.id, node))
      return passedAsProvidedByOtherResource(resource.id);
    const isRefused = refused.some(place => `${path}/`.startsWith(`${place}/`));
    if (isRefused || emptiedBySandbox.test(await resolveSymlinks(path, node)))
      return passWithSandboxLimitation(resource);
  }
  return undefined;
}

function passWithSandboxLimitation({ id }: CibResource): CheckOutcome {
  return passedWithLimitation(`the needs of ${id} that its agent cannot see in a sandbox`);
}

/** True for a program that root may run, but the user nobody may not. */
async function namesPrivateProgram(paths: readonly string[], node: NextBootContext): Promise<boolean> {
  for (const path of paths) {
    const { mode = 0 } = (await node.files.entry(await resolveSymlinks(path, node))) ?? {};
    if ((mode & 0o001) === 0 && (await isExecutableFile(path, node))) return true;
  }
  return false;
}

/** The sandbox has none of the node's cards and routes. */
async function namesNetwork(message: string, { files }: NextBootContext): Promise<boolean> {
  const cards = (await files.list('/sys/class/net')) ?? [];
  return message.split(/[\s[\]]/).some(word => cards.includes(word) || canonicalizeIpAddress(word) !== undefined);
}

function buildFinding(resource: CibResource, fault: string): FindingWithBootEffect {
  const command = `env OCF_CHECK_LEVEL=10 crm_resource --validate --resource ${shellQuote(resource.id)} -V`;
  return createResourceNotInstalledAlarm(resource, fault, `install it, and check that: ${command}`);
}

export function createResourceNotInstalledAlarm(
  { id, agent }: CibResource,
  fault: string,
  remedy: string,
): FindingWithBootEffect {
  return createNextBootWarning(
    'resource-not-installed',
    `${id} (${agent}) is not installed here: ${replaceControlCharacters(fault)}`,
    remedy,
    createCannotRunResourceEffect(id),
  );
}

const maxQuoteLength = 200;

function buildDoubt({ id, agent }: CibResource, message: string): CheckOutcome {
  const quoted = replaceControlCharacters(redactConfigText(message)).slice(0, maxQuoteLength);
  return inconclusiveOutcome(`the agent of ${id} (${agent}) says "not installed": ${quoted}`);
}
