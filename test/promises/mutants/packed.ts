import type { CodeMutant } from '../mutant.ts';

type Row = readonly [
  name: string,
  file: string,
  find: string,
  replace: string,
  caughtBy: CodeMutant['caughtBy'][number],
];

const corners = ['checker/model/packed/corners.test.ts', 'on %s'] as const;
const staysFormula = ['checker/model/packed/fast-path.test.ts', 'stays a formula with %s'] as const;

const initial = 'checker/model/packed/initial-states.test.ts';
const images = [
  'checker/model/rows/row-symmetry.test.ts',
  'rows share a fingerprint exactly if they are images of each other: $what',
] as const;

const rows: readonly Row[] = [
  [
    'early-test-hides-error',
    'packed/initial-states.ts',
    'const settled = this.settled(rest, inner);',
    'const settled = rest;',
    [initial, 'and its error in %s'],
  ],
  [
    'initial-guard-stops-early',
    'packed/initial-states.ts',
    'return isGuard\n',
    'return false\n',
    [initial, 'and its error in %s'],
  ],
  [
    'selected-values-collected',
    'words/selection.ts',
    'heap.mark(heap.stack[at] as Word);',
    ';',
    [initial, 'rejected candidates are collected, and the others survive'],
  ],
  ['member-value-ignored', 'rows/image-sums.ts', ' && triples[at + 1] === value', '', images],
  [
    'last-members-stay',
    'rows/image-sums.ts',
    'for (; next < end; next += 3)',
    'for (; next < 0; next += 3)',
    images,
  ],
  [
    'cache-ignores-whole',
    'packed/keys.ts',
    'reach.isUsed || reach.parts.size > size',
    '(reach.isUsed && reach.parts.size === 0) || reach.parts.size > size',
    corners,
  ],
  ['instance-is-fair', 'plan/formula-planner.ts', ' && !isSubstituted', '', staysFormula],
  [
    'parts-never-clash',
    'words/shapes.ts',
    'if (joined === MIXED) return MIXED;',
    'if (joined === MIXED) continue;',
    [
      'checker/model/words/operators.test.ts',
      'membership among nested values fails only where the runtime fails',
    ],
  ],
  ['matches-ignore-items', 'words/matches.ts', 'if (index === size) found', 'found', corners],
  [
    'enumeration-uncompared',
    'packed/enumerations.ts',
    'elements.slice(0, index)',
    'elements.slice(0, 0)',
    corners,
  ],
  ['universal-action-skips', 'packed/actions.ts', '`${index} + 1`', '`${index} + 2`', corners],
  [
    'guarded-call-is-fair',
    'plan/transitions.ts',
    ' || guards.length > 0) return [];',
    ') return [];',
    staysFormula,
  ],
  ['looped-call-is-fair', 'machine/called-steps.ts', 'depth <= bound.length', 'depth >= 0', staysFormula],
];

export const packedMutants: readonly CodeMutant[] = rows.map(([name, file, find, replace, test]) => ({
  name,
  promise: 'Optimisations change no result.',
  file: `checker/model/${file}`,
  edit: [find, replace],
  caughtBy: [test],
}));
