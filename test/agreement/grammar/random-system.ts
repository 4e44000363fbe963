/** Draws a whole system: its variables, its steps, the traits of its processes, and what its check claims. */
import { Draft } from './draft.ts';
import type { DraftProcess } from './draft.ts';
import { Idioms } from './idioms.ts';
import { kinds, mailboxBound, sharedKinds } from './kinds.ts';
import type { KindName } from './kinds.ts';
import { randomStress } from './stress.ts';
import { mentions, withoutUnused } from './system.ts';
import type { Claim, Process, System, Variable } from './system.ts';

const weightedKinds = Object.entries(kinds).flatMap(([name, { weight }]) =>
  new Array<KindName>(weight).fill(name as KindName),
);

/** A prime above the sum of the weights. */
const kindStride = 101;

const idiomFeatures = ['conversations', 'errands', 'locks', 'streams', 'replicas', 'givenPaths'] as const;

/** These are more than the default buffers of a sender and a receiver hold, there and back. */
const heavyRounds = 4500;

export function randomSystem(seed: number): System {
  const draft = new Draft(seed);
  const isPlain = !idiomFeatures.some((feature) => draft.has(feature));
  addVariables(draft, seed, draft.pick(isPlain ? [1, 2, 2, 3] : [0, 1, 1, 2]));
  addSections(draft, draft.pick(isPlain ? [2, 3, 3, 4] : [0, 1, 2]));
  const mortal = draft.has('deaths') ? draft.pick(draft.processes) : undefined;
  const fragile = draft.pick([draft.processes.slice(0, 1), [draft.pick(draft.processes)], draft.processes]);
  const processes = draft.processes.map((process) => ({
    ...processFrom(draft, process),
    ...(process === mortal && { fairness: 'unfair' as const }),
    isSpared: !fragile.includes(process),
  }));
  const hasLoad = draft.has('load') && processes.some((process) => mentions(process, 'Rounds'));
  const hasTinyBuffers = draft.has('tinyBuffers') || (hasLoad && draft.chance(30));
  const variables = [...draft.users.keys()];
  return withoutUnused({
    processes,
    variables,
    claim: randomClaim(draft, processes),
    restarts: draft.has('restarts') ? draft.pick([1, 1, 1, processes.length === 1 ? 2 : 1]) : 0,
    rounds: draft.pick(draft.has('restarts') ? [1, 2, 2] : [1, 2, 2, 3]),
    roundsUnderLoad: hasLoad ? loadOf(variables, hasTinyBuffers) : undefined,
    hasTinyBuffers,
    stress: randomStress(draft),
  });
}

/** A heavy load takes seconds, so it is kept for the mailboxes whose model promises room for all of it. */
function loadOf(variables: readonly Variable[], hasTinyBuffers: boolean): number {
  const isUnbounded = ({ kind, variant }: Variable): boolean =>
    kind === 'TcpMailbox' && mailboxBound(variant) === 0;
  return !hasTinyBuffers && variables.some(isUnbounded) ? heavyRounds : 40;
}

/** Consecutive seeds begin with the kinds in turn, so that a short campaign misses none. */
function addVariables(draft: Draft, seed: number, count: number): void {
  const all = draft.processes.map(({ id }) => id);
  if (draft.has('initialReads')) draft.addVariable(draft.pick(sharedKinds), all);
  let kind = weightedKinds[(seed * kindStride) % weightedKinds.length] as KindName;
  for (let added = 0; added < count; added += 1) {
    draft.addVariable(kind, draft.chance(kinds[kind].sharing) ? all : [draft.pick(all)]);
    if (draft.chance(80)) kind = draft.pick(weightedKinds);
  }
}

function addSections(draft: Draft, steps: number): void {
  const { processes, pick } = draft;
  const [first, ...others] = processes as [DraftProcess, ...DraftProcess[]];
  const idioms = new Idioms(draft);
  const early = draft.draw(steps + 1);
  const addSteps = (from: number, to: number): void => {
    for (let step = from; step < to; step += 1) idioms.step(processes[step] ?? pick(processes));
  };
  addSteps(0, early);
  if (draft.has('relays')) idioms.conversation(first, others);
  else if (draft.has('conversations')) for (const server of others) idioms.conversation(first, [server]);
  if (draft.has('errands')) idioms.errand(pick(processes));
  if (draft.has('locks')) idioms.turns(processes);
  if (draft.has('replicas')) idioms.replicas(processes);
  if (draft.has('givenPaths')) idioms.fileRequest(pick(processes));
  addSteps(early, steps);
  if (draft.has('watches')) idioms.watch(pick(others), first);
  if (draft.has('streams')) idioms.streams(processes);
  if (draft.has('services')) idioms.service(pick(processes));
  if (draft.has('polls')) idioms.poll(pick(processes));
  for (const process of processes) {
    if (process.sections.length + process.services.length === 0) idioms.step(process);
    idioms.finish(process);
  }
}

function processFrom(draft: Draft, { id, sections }: DraftProcess): Process {
  return {
    id,
    sections: sections.map((section) =>
      section.isCalled === true && draft.uses('procedureReads')
        ? { ...section, initial: initialRead(draft, id) }
        : section,
    ),
    life: draft.uses('durability') ? draft.pick(['durable', 'durable', 'instance']) : 'volatile',
    fairness: draft.has('strongFairness') ? 'fair+' : 'fair',
    hasTwin: id === 1 && draft.has('twins'),
    hasParameter: draft.uses('valueParameters'),
    initial: draft.uses('initialReads') ? initialRead(draft, id) : undefined,
    isNeighbour: draft.uses('neighbours'),
  };
}

function initialRead(draft: Draft, id: number): string | undefined {
  const readable = draft.variablesOf(id).filter(({ kind }) => kinds[kind].read !== undefined);
  if (readable.length === 0) return undefined;
  const variable = draft.pick(readable);
  const site = draft.siteOf(variable, id, draft.pick(draft.processes).id);
  const [source = '', bit = ''] = kinds[variable.kind].read?.(site, '§') ?? [];
  return bit.replace('§', source).replace(new RegExp(`\\b(?:stamp|a)${id}\\b`), '0');
}

function randomClaim(draft: Draft, processes: readonly Process[]): Claim {
  const ending = draft.processes.filter(({ services, isCyclic }) => services.length === 0 && !isCyclic);
  const ids = ending.map(({ id }) => id).filter((id) => processes[id - 1]?.fairness !== 'unfair');
  if (ids.length === 0 || draft.chance(20)) {
    const forbidden = [...'ab'].map((local) => ({ id: draft.pick(processes).id, local, value: 1 }));
    return { kind: 'invariant', forbidden };
  }
  return ending.length === processes.length && draft.chance(50)
    ? { kind: 'no deadlock' }
    : { kind: 'termination', ids };
}
