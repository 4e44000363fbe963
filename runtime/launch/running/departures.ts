/**
 * Some settings start a program, but not the one that the model describes. In the model, a global variable connects all
 * processes that use it. These settings give two of them different variables:
 *
 *     archetypes: { AWeb: { params: { tickets: { name: old } } } }     # AKiosk keeps the default name
 *
 * `run` takes them on trust, since the rest of the system may be another program. A check speaks about this spec alone,
 * so its rehearsal (rehearsal.ts) reports each such *departure*.
 */
import { isMailbox, isReplica } from '../../../catalogue/resource-models.ts';
import { defaultMailboxesName } from '../../node/binding/binder.ts';
import { elementsOf } from '../../node/binding/plan.ts';
import { addressBookOf } from '../../node/peers.ts';
import type { Peers } from '../../node/peers.ts';
import { sameValue, toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { Deployment, PlannedNode } from '../planning/deployment.ts';
import { sharedIdProblem } from '../planning/notes.ts';
import type { BoundProcess, Reference } from '../planning/parameters.ts';
import type { Settings } from '../planning/settings.ts';
import type { VariableUse } from '../planning/sharing.ts';
import { formatList } from '../refusal.ts';
import { mailboxIdsOf, watchedIdsOf } from './model-inputs.ts';
import { Wiring } from './wiring.ts';

/** The options that change a resource in a way that its model leaves out. Each has the value that the model stands for. */
export const valuesInModels: Readonly<Record<string, boolean>> = {
  blockWhenUnreachable: false,
  dropsUnaddressed: true,
  keepsReceived: true,
  signalsRestartInterval: true,
  trustCopy: false,
};

/** The options that take code. A file of settings can give them only data, at which a later step may fail. */
export const optionsWithCode: readonly string[] = [
  'addressOf',
  'isAcceptable',
  'isUrgent',
  'migrate',
  'onReceived',
  'onSent',
  'schema',
  'senderOf',
];

/** One text for each departure, with its remedy. */
export function departuresOf(deployment: Deployment): readonly string[] {
  const { nodes, uses, settings } = deployment;
  const wiring = new Wiring(deployment);
  const ofProcess = (process: BoundProcess, node: PlannedNode): readonly string[] =>
    process.references
      .filter(({ mapping }) => mapping.uses !== '')
      .flatMap((reference) => [
        ...omittedOptions(process, reference),
        ...dataForCode(process, reference),
        ...unlistedMailboxes(process, reference),
        ...otherReplicas({ ...reference, process }, node, wiring),
        ...unlistedMonitors(process, reference),
        ...[wiring.unmonitoredWarning(process, reference) ?? []].flat(),
      ]);
  const sharedId = sharedIdProblem(nodes.flatMap(({ processes }) => processes));
  const all = [
    ...(sharedId === undefined ? [] : [sharedId]),
    ...waivers(settings),
    ...[...uses].flatMap(([variable, its]) => differentNames(variable, its)),
    ...[...uses].flatMap(([variable, its]) => its.flatMap((use) => distantMailboxes(variable, use, its))),
    ...nodes.flatMap((node) => node.processes.flatMap((process) => ofProcess(process, node))),
  ];
  return [...new Set(all)];
}

function waivers(settings: Settings): readonly string[] {
  const { value = [], place } = settings.get<readonly string[]>('waive') ?? {};
  if (value.length === 0) return [];
  return [
    `${place}: the settings waive ${formatList(value, Infinity)}, but the check has relied on that. Correct the program or the spec, and remove the waiver.`,
  ];
}

function omittedOptions({ archetype }: BoundProcess, { name, plan, mapping }: Reference): readonly string[] {
  return Object.entries(valuesInModels).flatMap(([option, inModel]) => {
    const given = plan?.options[option] ?? inModel;
    if (given === inModel) return [];
    return `${mapping.place}: the settings give ${archetype.name}.${name} the option ${option}: ${JSON.stringify(given)}, which its model leaves out. Remove that option, unless no property depends on it.`;
  });
}

function dataForCode({ archetype }: BoundProcess, { name, plan, mapping }: Reference): readonly string[] {
  return optionsWithCode
    .filter((option) => plan?.options[option] !== undefined)
    .map(
      (option) =>
        `${mapping.place}: the settings give ${archetype.name}.${name} the option ${option}, which needs code. Remove it, or give it in your module.`,
    );
}

/** Nodes find each other's mailboxes and replicas by name. */
function differentNames(variable: string, all: readonly VariableUse[]): readonly string[] {
  const uses = all.filter(({ plan }) => isMailbox(plan?.model) || isReplica(plan?.model));
  const nameOf = ({ process, plan }: VariableUse): unknown =>
    plan?.options['name'] ??
    (isMailbox(plan?.model) ? defaultMailboxesName(process.archetype.module, variable) : variable);
  const named = uses.find(({ plan }) => plan?.options['name'] !== undefined);
  if (named === undefined) return [];
  const agreeing = new Set(uses.filter((use) => nameOf(use) === nameOf(named)).map(nodeOf));
  const other = uses.find((use) => !agreeing.has(nodeOf(use)));
  if (other === undefined) return [];
  return [
    `${other.mapping.place}: the settings give ${variable} the name ${String(nameOf(named))} for ${titleOf(named)}, but not for ${titleOf(other)}, so these would not reach each other. Give all its users the same name.`,
  ];
}

function nodeOf({ process }: VariableUse): string {
  return process.node;
}

function titleOf({ process, name }: VariableUse): string {
  return `${name} of ${process.title}`;
}

/** The option `replicas` or `peers` must list all other nodes that use the variable, and no others. */
function otherReplicas(
  { process, name, plan, mapping }: VariableUse,
  node: PlannedNode,
  wiring: Wiring,
): readonly string[] {
  if (plan === undefined || !isReplica(plan.model)) return [];
  const option = plan.model === 'Crdt' ? 'peers' : 'replicas';
  if (plan.options[option] === undefined) return [];
  const actual = wiring.replicaIds(mapping.variable, node);
  const listed = [...plan.ids, node.self];
  if (without(actual, listed).length === 0 && without(listed, actual).length === 0) return [];
  return [
    `${mapping.place}: the settings give ${process.archetype.name}.${name} the ${option} ${textOf(plan.ids)}, but the nodes that use it are ${textOf(actual)}. Remove that option.`,
  ];
}

/** The option `local` must have each mailbox that the process reads. */
function unlistedMailboxes(process: BoundProcess, { name, plan, mapping }: Reference): readonly string[] {
  if (plan === undefined || !isMailbox(plan.model)) return [];
  const { archetype, iface, values, title } = process;
  let read: readonly Value[] | undefined;
  try {
    read = elementsOf({ archetype, iface, params: values }, mapping);
  } catch {
    // It depends on a constant that only the model has.
    return [];
  }
  const unlisted = without(read ?? [], plan.ids);
  if (unlisted.length === 0) return [];
  return [
    `${mapping.place}: ${title} reads the mailboxes ${textOf(unlisted)} of ${name}, but its option local lacks them. Remove that option.`,
  ];
}

/** A process that reads `net[next]` may read any mailbox of the model, so its node must open them all. */
function distantMailboxes(
  variable: string,
  use: VariableUse,
  all: readonly VariableUse[],
): readonly string[] {
  const { process, plan, mapping } = use;
  if (!isMailbox(plan?.model) || mapping.elements !== undefined) return [];
  const risk = `${mapping.place}: run cannot tell which mailboxes ${process.archetype.name}.${use.name} reads, and a step fails if its node lacks one.`;
  const ids = mailboxIdsOf(process, use);
  if (ids === undefined)
    return [
      `${risk} The check cannot list the mailboxes of ${variable} either. Give it at most 10,000 ids that a program can compute.`,
    ];
  const opened = all
    .filter((other) => nodeOf(other) === nodeOf(use))
    .flatMap((other) => other.plan?.ids ?? []);
  const missing = without(ids, opened);
  if (missing.length === 0) return [];
  return [
    `${risk} The node ${process.node} lacks the mailboxes ${textOf(missing)} of ${variable}. ` +
      'Put all their readers under one of the nodes, list the ids as its mailboxes, and remove any option local.',
  ];
}

/** The option `monitors` must have each id of the failure detector's model. */
function unlistedMonitors(process: BoundProcess, reference: Reference): readonly string[] {
  const { name, plan, mapping } = reference;
  const monitors = plan?.options['monitors'];
  if (typeof monitors !== 'object') return [];
  const addressOf = addressBookOf(monitors as Peers);
  const unlisted = watchedIdsOf(process, reference).filter((id) => addressOf(id) === undefined);
  if (unlisted.length === 0) return [];
  return [
    `${mapping.place}: ${process.archetype.name}.${name} watches ${textOf(unlisted)}, but its option monitors lacks them. Add their addresses.`,
  ];
}

function without(ids: readonly Value[], others: readonly Value[]): readonly Value[] {
  return ids.filter((id) => !others.some((other) => sameValue(id, other)));
}

function textOf(ids: readonly Value[]): string {
  return `[${formatList(ids.map((id) => toTlaString(id)))}]`;
}
