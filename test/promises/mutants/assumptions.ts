import type { CodeMutant } from '../mutant.ts';

const audit = 'runtime/kernel/assumptions/audit.ts';
const constants = 'runtime/assumptions/constants.test.ts';
const models = 'runtime/assumptions/models.test.ts';
const binding = 'runtime/node/binding.test.ts';

export const assumptionMutants: readonly CodeMutant[] = [
  {
    name: 'strict-node-only-warns',
    promise: 'A strict node refuses a resource that is weaker than its model.',
    file: audit,
    edit: ['strictSchedulers.has(scheduler)', 'false'],
    caughtBy: [[models, 'is refused by a strict node before any step']],
  },
  {
    name: 'assumption-judged-once',
    promise: 'Every start is compared with the assumptions.',
    file: audit,
    edit: ['last?.given.every(isSame)', 'last?.given.some(isSame)'],
    caughtBy: [[constants, 'a strict node refuses each start with wrong constants, and names the conjunct']],
  },
  {
    name: 'later-element-not-logged',
    promise: 'Later elements of a map are compared when they are created.',
    file: audit,
    edit: ['this.onResource?.(name, described);', ''],
    caughtBy: [[models, 'is found in an element that a map creates later']],
  },
  {
    name: 'assumption-of-configured-constants',
    promise: 'Validation fails for a constant that breaks an ASSUME.',
    file: 'checker/conformance/audit.ts',
    edit: ['this.spec.withValues(logged)', 'this.spec'],
    caughtBy: [
      [constants, "validation prefers the program's constants, and completes them from the configuration"],
    ],
  },
  {
    name: 'shared-variable-copied',
    promise: 'A node never copies a variable that several processes share and change.',
    file: 'runtime/node/binding/plan.ts',
    edit: ['onOneNode !== true', 'onOneNode === false'],
    caughtBy: [[binding, '"%s" from %s with `%s` and %j is refused']],
  },
  {
    name: 'stored-name-without-id',
    promise: 'If each process has its own value, its id follows the name.',
    file: 'runtime/node/binding/stored-names.ts',
    edit: [
      'mapping.variable === undefined || mapping.isOwnElement === true',
      'mapping.variable === undefined',
    ],
    caughtBy: [[binding, 'stored values keep their names']],
  },
];
