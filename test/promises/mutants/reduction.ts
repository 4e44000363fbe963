import { posix } from 'node:path';
import type { CodeMutant } from '../mutant.ts';

const folder = 'checker/model/reduction';
const rules = 'checker/reduction/rules.test.ts';
const threads = 'checker/reduction/threads.test.ts';
const rival = 'takes no step alone if another process later %s';
const stays = 'stay if they are written or read %s';
const hidden = 'find a violation in %s';
const beyond = 'find no violation beyond a constraint';
const together = 'see variables together %s';
const byNumber = 'see variables together if one is read by number, and another by name';
const order = 'keep every order of %s';
const refused = 'do not commute if %s';

type Row = readonly [name: string, file: string, find: string, replace: string, title: string, test?: string];

const rows: readonly Row[] = [
  ['dead-after-one-branch', 'dead-variables.ts', ', ...this.before(step.else, after)]', ']', stays],
  [
    'dead-after-one-alternative',
    'dead-variables.ts',
    'step.branches.flatMap(',
    'step.branches.slice(0, 1).flatMap(',
    stays,
  ],
  ['dead-without-fixpoint', 'dead-variables.ts', 'isGrowing ||= found', 'isGrowing &&= found', stays],
  ['dead-across-call', 'dead-variables.ts', ': this.at(step.returnTo)', ': []', stays],
  [
    'dead-at-tail-call',
    'dead-variables.ts',
    '? this.body.params.flatMap(',
    '? this.body.params.slice(9).flatMap(',
    'include no parameter that a tail call leaves to an outer activation',
  ],
  [
    'dead-though-defined',
    'dead-variables.ts',
    "way === 'any' || owners",
    'owners',
    'stay if they are passed by reference',
  ],
  [
    'dead-though-shared',
    'dead-variables.ts',
    ' || owners.get(variable) !== body',
    '',
    'stay if %s reads them',
  ],
  [
    'dead-in-two-processes',
    'dead-variables.ts',
    'runners.length === 1',
    'runners.length >= 1',
    'stay if two processes of one declaration share them',
  ],
  [
    'dead-though-passed',
    'dead-variables.ts',
    "if (argument.kind === 'variable') shared",
    "if (argument.kind === 'variable') [...shared]",
    'stay if an instance gets them',
  ],
  [
    'dead-in-argument',
    'dead-variables.ts',
    'mentions.inArguments(each)',
    'mentions.inArguments(each).slice(9)',
    'lets a restart see each value of a global in the arguments of an instance',
  ],
  [
    'merges-argument',
    'crash-parts.ts',
    'this.use(this.mentions.inArguments(declared));',
    '',
    'lets a restart see each value of a global in the arguments of an instance',
  ],
  [
    'dead-though-watched',
    'plan.ts',
    'return observer === undefined;',
    'return true;',
    'stay if a constraint reads them, and the report names it',
  ],
  [
    'dead-on-watched-stack',
    'plan.ts',
    "procedures.includes(body) && isReadBy(watcher, 'stack')",
    'false',
    'of procedures stay if a formula reads the stack',
  ],
  ['reduces-view', 'plan.ts', 'if (model.hasView)', 'if (false)', 'says that nothing was reduced if %s'],
  ['reduces-statistics', 'plan.ts', 'readsStatistics(model) || ', '', 'says that nothing was reduced if %s'],
  [
    'reduces-enabled',
    'plan.ts',
    'if (blind !== undefined)',
    'if (blind === null)',
    'says that nothing was reduced if %s',
  ],
  [
    'reduces-other-next',
    'plan.ts',
    'actions.length + stepFilters.length > 0',
    'actions.length > 0',
    'says that %s was not reduced',
  ],
  [
    'merges-under-possible',
    'plan.ts',
    'isAction === true',
    'isAction === false',
    'hides no step from an action property, or from _POSSIBLE',
  ],
  [
    'reduces-liveness',
    '../../reduce.ts',
    'if (temporal !== undefined)',
    'if (temporal === null)',
    'says that nothing was reduced if %s',
  ],
  [
    'merges-visible',
    'visibility.ts',
    'isCheckable && !this.ledger.showsAll',
    '!this.ledger.showsAll',
    'hides no state from a constraint',
  ],
  [
    'merges-watched-label',
    'visibility.ts',
    'labels.includes(label) === labels.includes(next)',
    'true',
    'keeps the labels that a formula names, and merges the others',
  ],
  [
    'constraint-is-blind',
    'sight.ts',
    "  constraint: 'constraint',\n",
    '',
    'hides no state from a constraint',
  ],
  [
    'property-is-blind',
    'sight.ts',
    "  property: 'property',\n",
    '',
    'hides no step from an action property, or from _POSSIBLE',
  ],
  [
    'merges-against-constraint',
    'reduction.ts',
    'this.ledger.forbidAll();',
    'void state;',
    'merges no step that an action constraint forbids',
  ],
  [
    'merges-excluded-step',
    'shortcuts.ts',
    ' || model.allowed?.[step] === false',
    '',
    'merges no step that the specification leaves out',
  ],
  [
    'merges-one-outcome',
    'merger.ts',
    'ordinal < outcomes.length',
    'ordinal < 1',
    'follows every outcome of a merged step',
  ],
  [
    'drops-endless-loop',
    'merger.ts',
    "here.status !== 'closed'",
    "here.status === 'new'",
    'lets other processes move beside a %s endless loop',
  ],
  ['merges-blocked-step', 'shortcuts.ts', 'outcomes.length === 0 || ', '', 'keeps deadlocks'],
  [
    'claims-no-reads',
    'shortcuts.ts',
    'ledger.claim(process, part, access);',
    'if (access !== Access.read) ledger.claim(process, part, access);',
    rival,
  ],
  [
    'claims-no-writes',
    'shortcuts.ts',
    'ledger.claim(process, part, access);',
    'if (access !== Access.write) ledger.claim(process, part, access);',
    rival,
  ],
  ['notes-no-writes', 'accesses.ts', 'if (after[part] !== before[part])', 'if (false)', rival],
  ['notes-no-touches', 'accesses.ts', 'if (slot < layout.sharedSize)', 'if (slot < 0)', rival],
  [
    'notes-no-procedures',
    'accesses.ts',
    ', ...ofProcedures]',
    ']',
    'takes no step alone if a procedure of another process uses its variable',
  ],
  [
    'readers-do-not-conflict',
    'ledger.ts',
    '[Access.write]: accesses',
    '[Access.write]: accesses.slice(1)',
    rival,
  ],
  [
    'notes-no-images',
    'ledger.ts',
    'for (const targets of images)',
    'for (const targets of images.slice(0, 1))',
    'counts the accesses that a SYMMETRY hides',
  ],
  [
    'forgets-saved-ledger',
    'ledger.ts',
    'this.table.set(saved.slice(0, this.table.length));',
    'void saved;',
    'remembers its shortcuts, with %i workers',
    threads,
  ],
  [
    'merges-before-crash',
    'crash-parts.ts',
    'frame === undefined || written.every((part) => frame.has(part))',
    'true',
    'lets a crash come between two durable writes',
  ],
  [
    'merges-volatile',
    'crash-parts.ts',
    '...node.volatile, ',
    '',
    'lets a crash reset a variable of a durable archetype between two steps',
  ],
  [
    'merges-before-backup',
    'crash-parts.ts',
    'const backedUp = hasBackups ?',
    'const backedUp = false ?',
    'lets a backup come between two steps of a durable archetype',
  ],
  [
    'notes-no-own-writes',
    'accesses.ts',
    'if (process !== undefined) this.note',
    'if (false) this.note',
    'takes no step alone if another process reads its label',
  ],
  ['dead-in-conjunct', 'plan.ts', 'isCheckable && isAlone', 'isCheckable', together],
  ['dead-across-processes', 'plan.ts', "place.kind === 'shared' || whole.size === 0", 'true', together],
  [
    'dead-under-constraint',
    'plan.ts',
    'isCheckable && isAlone',
    'isAlone',
    'stay if a constraint reads them, and the report names it',
  ],
  ['resets-unchecked', 'resets.ts', 'if (!this.visibility.mayHide(row)) return false;', '', hidden],
  ['hides-unchecked', 'shortcuts.ts', '[row, ...successors].every', 'successors.every', hidden],
  ['enters-unchecked', 'shortcuts.ts', '[row, ...successors].every', '[row].every', beyond],
  ['hides-from-instance', 'shortcuts.ts', '[...trial.parts, ...(watched ?? [])]', 'trial.parts', together],
  [
    'instance-of-two-names',
    'sight.ts',
    'index !== undefined && index === first',
    'index !== undefined',
    together,
  ],
  ['instance-without-bounds', 'sight.ts', 'within(sets)', 'around', together],
  ['instance-without-arguments', 'sight.ts', 'within(core.args)', 'around', together],
  [
    'instance-without-whole',
    'visibility.ts',
    'whole.has(changed.variable) ? undefined : changed.key',
    'changed.key',
    byNumber,
  ],
  ['enqueues-commute', 'ledger.ts', 'Access.write, Access.enqueue]', 'Access.write]', order],
  ['dequeues-commute', 'ledger.ts', 'Access.write, Access.dequeue]', 'Access.write]', order],
  ['picks-commute', 'ledger.ts', '[Access.pick]: accesses', '[Access.pick]: [Access.write]', order],
  ['other-macro-commutes', 'accesses.ts', 'access?.macro !== macro', 'access === undefined', order],
  ['merges-awaited', 'accesses.ts', 'isLost || !isDone', 'isLost', order],
  ['merges-lost', 'accesses.ts', 'isLost || !isDone', '!isDone', order],
  [
    'mailbox-in-code',
    'plan.ts',
    '!mentions.isInCode(variable) && ',
    '',
    'do not commute with a process that names the variable',
  ],
  [
    'mailbox-with-branch',
    'mailboxes.ts',
    'isStable(step.condition) && allows(step.then)',
    'allows(step.then)',
    refused,
  ],
  [
    'mailbox-with-any-guard',
    'mailboxes.ts',
    '(isRead ? this.isNotEmpty(each) : this.hasRoom(each))',
    'true',
    refused,
  ],
  [
    'mailbox-without-guard',
    'mailboxes.ts',
    'let held = heldBefore;',
    "let held: Held = this.isQueue ? 'head' : heldBefore;",
    refused,
  ],
  ['mailbox-with-any-result', 'mailboxes.ts', 'isRead ? isStable(step.value) :', 'isRead ||', refused],
  ['mailbox-with-any-message', 'mailboxes.ts', ' && this.isStable(message)', '', refused],
  ['mailbox-with-any-removal', 'mailboxes.ts', 'set.elements.every(isChosen)', 'true', refused],
  ['mailbox-with-other-fields', 'mailboxes.ts', 'isField(value, name)', 'true', refused],
  [
    'mailbox-by-name',
    'mailboxes.ts',
    'isOfLibrary(macro.span.source) && ',
    '',
    'do not commute just because they have the name of a macro of Resources',
  ],
];

function fileOf(title: string): string {
  if ([hidden, together, byNumber, beyond].includes(title)) return 'checker/reduction/invariants.test.ts';
  return title === order || title.startsWith('do not commute')
    ? 'checker/reduction/mailboxes.test.ts'
    : rules;
}

export const reductionMutants = rows.map(
  ([name, file, find, replace, title, test = fileOf(title)]): CodeMutant => ({
    name,
    promise: 'check --reduce skips only states that cannot change the verdict.',
    file: posix.join(folder, file),
    edit: [find, replace],
    caughtBy: [[test, title]],
  }),
);
