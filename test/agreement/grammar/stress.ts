/**
 * A model must be tiny, so its program hardly fills a buffer or a page. Each system therefore has a stressed version,
 * which is too large to check: its processes go round many times, each write has a value of its own, and messages and
 * locals may be large. Its runs are validated, and must satisfy the oracles that need no model.
 */
import type { Draft } from './draft.ts';
import { mentions, statement } from './system.ts';
import type { Block, Process, Section, Stress, System } from './system.ts';

const tla = String.raw;

const stressedRounds = 8;
const mostCrashes = 4;
/** A stamp is `serial * serialFactor + 2 * self + bit`. */
const serialFactor = 100;

/** The initial value of each shape, and its next value. They are near the sizes at which the form on disk changes. */
const ballasts = {
  sequence: [
    tla`[n \in 1..127 |-> n]`,
    tla`CASE n % 4 = 0 -> Tail(old) [] n % 7 = 0 -> [old EXCEPT ![1 + (n % 100)] = -n] [] OTHER -> Append(old, n)`,
  ],
  set: [tla`{2 * n : n \in 1..127}`, tla`IF n % 4 = 0 THEN old \ {n, n - 1} ELSE old \cup {2 * n - 1}`],
  table: [
    tla`[n \in 2..100 |-> [count |-> n, marks |-> <<n>>]]`,
    tla`CASE n % 3 = 0 -> (100 + n :> [count |-> n, marks |-> <<>>]) @@ old
      [] n % 5 = 0 -> [key \in DOMAIN old \ {n + 20} |-> old[key]]
      [] OTHER -> [old EXCEPT ![2 + (n % 9)].marks = Append(@, n)]`,
  ],
  pages: [
    tla`[n \in {2 * k : k \in 1..450} |-> Paddings[1]]`,
    tla`CASE n % 3 = 0 -> (14 * n + 1 :> Paddings[2]) @@ old
      [] n % 4 = 0 -> [key \in DOMAIN old \ ((20 * n)..(20 * n + 30)) |-> old[key]]
      [] OTHER -> (2 * ((37 * n) % 450) :> ToString(n)) @@ old`,
  ],
} as const;

const smallShapes = ['sequence', 'set', 'table'] as const;

export function randomStress(draft: Draft): Stress {
  return {
    durableIds: draft.processes.map(({ id }) => id).filter(() => draft.chance(60)),
    addsTwin: draft.chance(30),
    joinsNodes: draft.chance(20),
    limit: draft.pick(['none', 'none', 'messages', 'messages', 'bytes']),
    hasPadding: draft.chance(35),
    ballast: draft.chance(60) ? draft.pick([...smallShapes, ...smallShapes, 'pages']) : undefined,
  };
}

export function stressed(system: System, stress: Stress): System {
  return {
    ...system,
    processes: system.processes.map((process) => stressedProcess(process, stress)),
    claim: { kind: 'no deadlock' },
    restarts: mostCrashes,
    rounds: stressedRounds,
    isStressed: true,
  };
}

/** The operators that only a stressed version has. */
export function stressDefinitions({ isStressed, stress, processes }: System): readonly string[] {
  if (isStressed !== true || stress === undefined) return [];
  const [initial, next] = stress.ballast === undefined ? [] : ballasts[stress.ballast];
  return [
    `Laps == ${processes.some((process) => mentions(process, 'Rounds')) ? 3 : 12}`,
    `Stamp(serial, id, bit) == ${serialFactor} * serial + 2 * id + bit`,
    'RECURSIVE Long(_)',
    tla`Long(n) == IF n = 0 THEN "0123456789" ELSE LET half == Long(n - 1) IN half \o half`,
    'Paddings == <<Long(8), Long(11), Long(12)>>',
    stress.hasPadding
      ? tla`Padding(stamp) == LET n == (stamp \div ${serialFactor}) % 8 IN IF n \in 1..3 THEN Paddings[n] ELSE ""`
      : 'Padding(stamp) == ""',
    ...(initial === undefined ? [] : [`Ballast == ${initial}`, `Shifted(old, n) == ${next}`]),
  ];
}

export function isStamp(value: unknown): value is number {
  return typeof value === 'number' && value >= serialFactor;
}

/** The id of the process that has written a stamp. */
export function writerOf(stamp: number): number {
  return Math.floor((stamp % serialFactor) / 2);
}

function stressedProcess(process: Process, { durableIds, addsTwin, joinsNodes, ballast }: Stress): Process {
  const { id, life, hasTwin } = process;
  const becomesDurable = life === 'volatile' && durableIds.includes(id);
  const shift = ballast !== undefined && (becomesDurable || life !== 'volatile');
  const afterWrite = shift ? ` ballast${id} := Shifted(ballast${id}, serial${id});` : '';
  const sections = process.sections.map((section) => ({
    ...section,
    body: stressedBlock(section.body, afterWrite),
  }));
  return {
    ...process,
    sections: withLaps(id, sections),
    life: becomesDurable ? 'durable' : life,
    hasTwin: hasTwin === true || (id === 1 && addsTwin),
    isNeighbour: process.isNeighbour === true || (joinsNodes && id <= 2),
    isSpared: false,
  };
}

function stressedBlock(block: Block, afterWrite: string): Block {
  return block.map(({ text, stressedText = text, blocks }) => ({
    text: stressedText.startsWith('serial') ? stressedText + afterWrite : stressedText,
    blocks: blocks.map((inner) => stressedBlock(inner, afterWrite)),
  }));
}

/** Repeats all sections before an endless last one. */
function withLaps(id: number, sections: readonly Section[]): readonly Section[] {
  const isEndless = /^(?:while \(TRUE\)|goto)/.test(sections.at(-1)?.body[0]?.text ?? '');
  const count = sections.length - Number(isEndless);
  if (count === 0) return sections;
  const first = (sections[0] as Section).label;
  const body = [statement(`lap${id} := lap${id} + 1; if (lap${id} < Laps) { goto ${first}; };`)];
  return sections.toSpliced(count, 0, { label: `s${id}_lap`, body });
}
