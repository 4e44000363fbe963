/** Says what a check assumed about crashes, so that its verdict can be judged. */
import { isMailbox } from '../../compiler/internals.ts';
import type { ModelVariable } from '../../compiler/internals.ts';
import type { BuiltModel, ModelProcess } from '../model/index.ts';
import { stepName } from '../trace/index.ts';
import type { CheckReport } from './report.ts';

type Crashes = NonNullable<BuiltModel['crashes']>;

/** Adds `restarts` to a report, and their number to its verdict. */
export function withRestarts(model: BuiltModel, report: CheckReport): CheckReport {
  const { crashes } = model;
  if (crashes === undefined) return report;
  const { most, deployment } = crashes.plan.request;
  if (most === 0 && deployment !== undefined) return report;
  const labels = new Set(
    crashes.steps.flatMap(({ label, fault }) => (fault?.kind === 'backup' ? [] : label)),
  );
  const taken = report.coverage.filter(({ label }) => labels.has(label));
  const explored = taken.reduce((sum, row) => sum + row.taken, 0);
  const never =
    report.result === 'ok' ? taken.filter((row) => row.taken === 0 && row.label === '(crash)') : [];
  const assumptions = [
    `May crash: ${listed(crashes.nodes.map(({ processes }) => nodeName(model, processes)))}.`,
    ...grouping(model, crashes),
    ...ownVariables(crashes),
    ...sharedVariables(crashes),
    ...otherKeys(crashes),
    ...namesOfSenders(model),
    ...sentence(
      never.map(({ process, self }) => `${process}(${self})`),
      (names) => `${names} never restarted, because the initial value of a local variable blocks.`,
    ),
  ];
  const message =
    report.result === 'ok'
      ? `${report.message} with up to ${most} restart${most === 1 ? '' : 's'}`
      : report.message;
  return { ...report, message, restarts: { most, explored, assumptions } };
}

function nodeName({ processes }: BuiltModel, members: readonly number[]): string {
  return members
    .map((member) => processes[member] as ModelProcess)
    .map(({ name, self }) => stepName({ process: name, self }))
    .join(' + ');
}

/** Why processes crash together, unless the user has listed them. */
function grouping({ placement }: BuiltModel, { nodes, plan }: Crashes): readonly string[] {
  if (placement === undefined || plan.nodes !== undefined) return [];
  const ties = placement.ties.filter(({ first }) => nodes.some(({ processes }) => processes.includes(first)));
  const otherwise =
    placement.settings === undefined
      ? ' If your host binds a resource that spans nodes, keep them apart with --assumptions and {"restarts": {"nodes": "{}"}}.'
      : '';
  return sentence(
    ties.map(({ variable }) => variable),
    (names) =>
      `Processes that share ${names} crash together, because a program runs them on one node.${otherwise}`,
  );
}

function ownVariables({ nodes, plan }: Crashes): readonly string[] {
  const reset = namesOf(nodes.flatMap(({ volatile }) => volatile.map(({ variable }) => variable)));
  const stored = namesOf(nodes.flatMap((node) => node.stored));
  const archetypes = [...plan.durableArchetypes];
  const restarts = nodes.some(({ processes, resuming }) => resuming.length < processes.length);
  const frames = restarts ? [archetypes.length > 0 ? 'other labels' : 'labels', 'locals'] : [];
  if (stored.length + archetypes.length === 0 && !rollsBack(plan))
    return [
      `Nothing is declared durable, so a crash resets every variable of its node: ${listed([...frames, ...reset])}. ` +
        'Map a variable via Persistent, or make an archetype durable in the file of --settings.',
    ];
  const backedUp = nodes.flatMap((node) =>
    [...node.durable, ...node.partlyDurable].map(({ variable }) => variable),
  );
  return [
    ...sentence(stored, (names) => `A crash keeps ${names}.`),
    ...sentence(archetypes, (names) => `A crash keeps the label and locals of ${names}.`),
    ...sentence([...frames, ...reset], (names) => `A crash resets ${names}.`),
    ...sentence(
      rollsBack(plan) ? namesOf(backedUp) : [],
      (names) => `A crash may also restore any earlier state of the node's own ${names}.`,
    ),
  ];
}

function rollsBack({ request }: Crashes['plan']): boolean {
  return request.assumptions.restarts?.rollback === true;
}

function sharedVariables({ nodes, outputs }: Crashes): readonly string[] {
  const shared = nodes.flatMap((node) => node.shared);
  // A failure detector holds no messages.
  const mapped = shared
    .filter(({ macro }) => macro !== undefined && macro !== 'FailureDetector')
    .map(({ variable }) => variable);
  return [
    ...sentence(
      nodes.flatMap(({ modelled }) => modelled.map(({ variable, macro }) => `${variable.name} (${macro})`)),
      (names) => `Mapping macros define what a crash does to ${names}.`,
    ),
    ...sentence(
      namesOf(outputs),
      (names) => `A crash may lose a node's latest writes to ${names}, although it keeps their steps.`,
    ),
    ...sentence(
      namesOf(nodes.flatMap(({ separate }) => separate.map(({ variable }) => variable))),
      (names) => `A step that a crash interrupts may change ${names}, and nothing else.`,
    ),
    ...sentence(
      namesOf(shared.map(({ variable }) => variable).filter((variable) => !mapped.includes(variable))),
      (names) => `A crash does not reset what other nodes or the environment may use too: ${names}.`,
    ),
    ...sentence(
      namesOf(mapped),
      (names) =>
        `A crash loses nothing in ${names}, which nodes share through mapping macros: unread messages and ` +
        'messages in flight survive. To lose them, map through TcpMailbox, or give your macro M an operator M_Restart.',
    ),
  ];
}

/** `run` gives its nodes a lasting name. A user's host may not, and then a restarted node counts as another sender. */
function namesOfSenders({ placement }: BuiltModel): readonly string[] {
  if (placement === undefined || placement.settings !== undefined) return [];
  const mailboxes = placement.parameters.filter(
    ({ model, mapping }) => isMailbox(model) && mapping.uses.includes('w'),
  );
  return sentence(
    namesOf(mailboxes.map(({ variable }) => variable)),
    (names) =>
      `Messages in ${names} keep their order across a restart of their sender. That needs a node with a fixed address, a directory or a hub name.`,
  );
}

function otherKeys({ nodes, plan }: Crashes): readonly string[] {
  const { knownDifferences = [] } = plan.request.assumptions;
  const modelled = nodes.flatMap((node) => node.modelled.map(({ variable }) => variable));
  const restored = rollsBack(plan)
    ? nodes.flatMap(({ durable }) => durable.map(({ variable }) => variable))
    : [];
  const replicated = nodes.flatMap((node) => node.modelled.filter(({ macro }) => macro === 'Replicated'));
  const timers = nodes
    .flatMap((node) => (node.resuming.length > 0 ? node.modelled : []))
    .filter(({ macro }) => /^(Election)?Timer$/.test(macro));
  return [
    ...sentence(
      namesOf(timers.map(({ variable }) => variable)),
      (names) =>
        `A timer starts again with its process, even in a durable archetype: ${names}. ` +
        'For a wait that survives restarts, keep a deadline in a variable and await a Clock.',
    ),
    ...sentence(
      namesOf(modelled.filter((variable) => restored.includes(variable))),
      (names) =>
        `A backup takes back the changes to ${names}, as declared durable. Remove that entry unless it is a disk.`,
    ),
    ...sentence(
      namesOf(
        modelled.filter((variable) => plan.durableVariables.has(variable) && !restored.includes(variable)),
      ),
      (names) => `Declaring ${names} durable has no effect on a crash, because a mapping macro defines that.`,
    ),
    ...sentence(
      rollsBack(plan) ? namesOf(replicated.map(({ variable }) => variable)) : [],
      (names) => `rollback has no effect on ${names}: a majority of the replicas must keep their disks.`,
    ),
    ...sentence(
      namesOf([...plan.inputs].filter((input) => !modelled.includes(input))),
      (names) => `A crash does not reset the inputs, which yield only what the spec allows: ${names}.`,
    ),
    ...sentence(
      knownDifferences.map(({ variable }) => variable),
      (names) => `knownDifferences apply only to logs, so those of ${names} were not explored.`,
    ),
  ];
}

function namesOf(variables: readonly ModelVariable[]): readonly string[] {
  return variables.toSorted((a, b) => a.index - b.index).map(({ name }) => name);
}

/** No sentence if there are no names. */
export function sentence(names: readonly string[], about: (names: string) => string): readonly string[] {
  return names.length === 0 ? [] : [about(listed(names))];
}

/** `a, b and c`, without repetitions. */
function listed(names: readonly string[]): string {
  const distinct = [...new Set(names)];
  const last = distinct.pop() ?? '';
  return distinct.length === 0 ? last : `${distinct.join(', ')} and ${last}`;
}
