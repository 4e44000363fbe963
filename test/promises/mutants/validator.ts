import type { CodeMutant } from '../mutant.ts';

export const validatorMutants: readonly CodeMutant[] = [
  {
    name: 'label-before-unchecked',
    promise: 'A run conforms only if a behaviour of the spec explains it.',
    file: 'checker/conformance/replay/event-replayer.ts',
    edit: ['(step !== event.step && !event.isAssumed)', 'false'],
    caughtBy: [['checker/conformance/rejections.test.ts', 'is rejected if it %s']],
  },
  {
    name: 'given-invariants-ignored',
    promise: 'Validation judges the invariants of its options.',
    file: 'checker/validate-trace.ts',
    edit: ["invariants: extended('invariants'), ", ''],
    caughtBy: [
      ['checker/sibling-options.test.ts', 'validation judges the invariants and properties of its options'],
    ],
  },
  {
    name: 'headers-keyed-by-constant-names',
    promise: 'Validation evaluates each ASSUME with the constants of every context.',
    file: 'checker/conformance/audit.ts',
    edit: ['[...start.constants]', '[...start.constants.keys()]'],
    caughtBy: [
      [
        'runtime/assumptions/constants.test.ts',
        'validation rejects a run in which only the %s context breaks an assumption',
      ],
    ],
  },
  {
    name: 'next-label-unchecked',
    promise: 'A wrong next label is rejected.',
    file: 'checker/conformance/replay/event-replayer.ts',
    edit: ['if (next !== undefined && next !== label) return', 'if (next === null) return'],
    caughtBy: [['checker/conformance/rejections.test.ts', 'is rejected if it %s']],
  },
  {
    name: 'extra-access-accepted',
    promise: 'A logged access that the spec does not make is rejected.',
    file: 'checker/conformance/replay/event-replayer.ts',
    edit: ["if (missing !== undefined) return { kind: 'missing', access: missing };", ''],
    caughtBy: [['checker/conformance/rejections.test.ts', 'is rejected if it %s']],
  },
  {
    name: 'written-value-unchecked',
    promise: 'A wrong write is rejected.',
    file: 'checker/conformance/replay/script.ts',
    edit: ['if (!isLogged(value, access.value)) {', 'if (value === undefined) {'],
    caughtBy: [['checker/conformance/rejections.test.ts', 'is rejected if it %s']],
  },
  {
    name: 'blocked-write-accepted',
    promise: 'Known differences cannot excuse a blocked write.',
    file: 'checker/conformance/replay/script.ts',
    edit: [
      'if (isWritten) return this.done(at, true);',
      'if (isWritten || this.isExcused(access)) return this.done(at, true);',
    ],
    caughtBy: [['checker/conformance/rejections.test.ts', 'cannot excuse %s']],
  },
  {
    name: 'index-unchecked',
    promise: 'An access to another element is rejected.',
    file: 'checker/conformance/replay/script.ts',
    edit: ['access.indices.every((index, position) => sameValue(index, indices[position] as Value))', 'true'],
    caughtBy: [['checker/conformance/rejections.test.ts', 'is rejected if it %s']],
  },
  {
    name: 'unlogged-take-accepted',
    promise: 'A missing access is rejected.',
    file: 'checker/conformance/replay/script.ts',
    edit: ['if (!hasEffects && value !== undefined) return value;', 'if (value !== undefined) return value;'],
    caughtBy: [['checker/conformance/rejections.test.ts', 'is rejected if it %s']],
  },
  {
    name: 'digest-excused',
    promise: 'Known differences cannot excuse a value logged as a digest.',
    file: 'checker/conformance/replay/script.ts',
    edit: [' && !(access.value instanceof Digest);', ';'],
    caughtBy: [['checker/conformance/rejections.test.ts', 'cannot excuse %s']],
  },
  {
    name: 'known-any-label',
    promise: 'A known difference with a label applies only there.',
    file: 'checker/conformance/binding/exemptions.ts',
    edit: ['        (entry.label ?? label) === label &&\n', ''],
    caughtBy: [
      ['checker/conformance/rejections.test.ts', 'applies only to its variable, label and value: %j'],
    ],
  },
  {
    name: 'known-any-variable',
    promise: 'A known difference applies only to its variable.',
    file: 'checker/conformance/binding/exemptions.ts',
    edit: ['names.includes(entry.variable) &&', ''],
    caughtBy: [
      ['checker/conformance/rejections.test.ts', 'applies only to its variable, label and value: %j'],
    ],
  },
  {
    name: 'local-read-unchecked',
    promise: 'A wrong read of a local is rejected.',
    file: 'checker/conformance/replay/locals.ts',
    edit: ['(expected !== undefined && !sameValue(found, expected))', 'false'],
    caughtBy: [
      ['checker/conformance/rejections.test.ts', 'is rejected if it reads another value of a local'],
    ],
  },
  {
    name: 'seen-step-losable',
    promise: 'A crash may not lose a step that another node has seen.',
    file: 'checker/conformance/restarts/unseen-writes.ts',
    edit: ['for (const cause of causes) if (hasCrashed(cause)) see(cause);', ''],
    caughtBy: [['checker/conformance/restarts/restarts.test.ts', 'a killed process %s']],
  },
  {
    name: 'released-step-losable',
    promise: 'A crash may not lose a step whose output has left the process.',
    file: 'checker/conformance/restarts/unseen-writes.ts',
    edit: ['history?.events[history.released - 1] === logged ||', ''],
    caughtBy: [['checker/conformance/restarts/durable.test.ts', 'and loses a write %s']],
  },
  {
    name: 'output-step-losable',
    promise: 'In logs without notes, an output leaves at once.',
    file: 'checker/conformance/restarts/unseen-writes.ts',
    edit: ['(hasOutput && !logged.isAborted && logged.isHeld !== true)', 'false'],
    caughtBy: [['checker/conformance/restarts/durable.test.ts', 'and loses a write %s']],
  },
  {
    name: 'ended-step-losable',
    promise: 'A crash may not lose a step whose context has ended in good order.',
    file: 'checker/conformance/restarts/unseen-writes.ts',
    edit: ["history?.stop?.reason === 'end'", 'false'],
    caughtBy: [['checker/conformance/restarts/restarts.test.ts', 'a restarted process %s']],
  },
  {
    name: 'used-write-losable',
    promise: 'A crash may not lose a step whose write another process has used for an output.',
    file: 'checker/conformance/restarts/unseen-writes.ts',
    edit: ['isWritten && isPassedOn(part)', 'false'],
    caughtBy: [['checker/conformance/restarts/lost-steps.test.ts', 'is wrong if that step has written it']],
  },
  {
    name: 'read-confirms-step',
    promise: 'A mere read confirms nothing.',
    file: 'checker/conformance/restarts/unseen-writes.ts',
    edit: ['isWritten && isPassedOn(part)', 'isPassedOn(part)'],
    caughtBy: [
      [
        'checker/conformance/restarts/lost-steps.test.ts',
        'is right if that step has only read their common variable: %s',
      ],
    ],
  },
  {
    name: 'unread-log-conforms',
    promise: 'A log beyond the default limit gives no verdict.',
    file: 'checker/conformance/report/gaps.ts',
    edit: [
      'if (logs.some(({ unread, isLimited }) => unread !== undefined && isLimited !== true)) return true;',
      '',
    ],
    caughtBy: [
      [
        'checker/conformance/rejections.test.ts',
        'that is too large to read needs a limit of the user to conform: %s',
      ],
    ],
  },
  {
    name: 'tail-of-any-quarter',
    promise: 'A cut tail may be a twentieth of the judged events, or a quarter and at most ten.',
    file: 'checker/conformance/report/gaps.ts',
    edit: ['Math.min(10, judged / 4)', 'judged / 4'],
    caughtBy: [
      [
        'checker/conformance/rejections.test.ts',
        'conforms with %i judged events if a crash has cut off at most %i',
      ],
    ],
  },
  {
    name: 'tail-of-a-tenth',
    promise: 'A cut tail may be a twentieth of the judged events, or a quarter and at most ten.',
    file: 'checker/conformance/report/gaps.ts',
    edit: ['judged / 20', 'judged / 10'],
    caughtBy: [
      [
        'checker/conformance/rejections.test.ts',
        'conforms with %i judged events if a crash has cut off at most %i',
      ],
    ],
  },
  {
    name: 'truncated-differs',
    promise: 'If missing events might explain the stuck event, the result is undecided.',
    file: 'checker/conformance/judgement.ts',
    edit: ['(mayNeedUnjudged || (isTruncated && blamed.size > 0) ? [truncationNote] : [])', '[]'],
    caughtBy: [
      [
        'checker/conformance/rejections.test.ts',
        'has no verdict if the events beyond its limit might explain the stuck one',
      ],
    ],
  },
  {
    name: 'strict-invariants-expire',
    promise: 'A strict validation checks the invariants on the whole run.',
    file: 'checker/conformance/invariants.ts',
    edit: ['warnings.isStrict ? Infinity : 1000 * lenientSeconds', '1000 * lenientSeconds'],
    caughtBy: [
      [
        'checker/conformance/rejections.test.ts',
        'checks the invariants on the whole run, however long that takes',
      ],
    ],
  },
  {
    name: 'failing-invariant-holds',
    promise: 'An invariant that cannot be evaluated does not hold.',
    file: 'checker/conformance/invariants.ts',
    edit: ["return { subject, name: '', place: 'initial', error };", 'return undefined;'],
    caughtBy: [
      ['checker/conformance/rejections.test.ts', 'rejects a run on which an invariant cannot be evaluated'],
    ],
  },
  {
    name: 'strict-only-warns',
    promise: 'With --strict, a violated invariant fails the validation.',
    file: 'checker/conformance/report/warnings.ts',
    edit: [
      'if (this.isStrict || violation === undefined) return violation;',
      'if (this.isStrict || violation === undefined) return undefined;',
    ],
    caughtBy: [
      [
        'checker/conformance/rejections.test.ts',
        'checks the invariants on the whole run, however long that takes',
      ],
    ],
  },
  {
    name: 'confirmed-step-of-instance-lost',
    promise: 'A stay that resumes without a confirmed step is rejected.',
    file: 'checker/conformance/instances/stays.ts',
    edit: ['if (lost !== undefined) {', 'if (lost === null) {'],
    caughtBy: [
      [
        'checker/conformance/instances/stays.test.ts',
        'is rejected if both owners get a step confirmed, as by %j',
      ],
    ],
  },
  {
    name: 'instance-lost-whole',
    promise: 'A new start of a stored instance is rejected, unless a log has its deletion.',
    file: 'checker/conformance/instances/stays.ts',
    edit: ['repeated ??= root;', 'repeated ??= undefined;'],
    caughtBy: [['checker/conformance/instances/stays.test.ts', 'is rejected with %s']],
  },
  {
    name: 'sharing-instances-split',
    promise: 'Instances that share a variable are judged together.',
    file: 'checker/conformance/instances/sharing.ts',
    edit: ['if (isLink(uses)) yield uses.users;', 'if (isLink(uses)) yield [];'],
    caughtBy: [
      [
        'checker/conformance/instances/stays.test.ts',
        'conforms without any option, in groups that share no state',
      ],
    ],
  },
  {
    name: 'resumed-state-always-assumed',
    promise: 'A resumed state must follow from the earlier life in the logs.',
    file: 'checker/conformance/instances/stays.ts',
    edit: ['(!follows || isMigrated === true)', 'true'],
    caughtBy: [
      [
        'checker/conformance/instances/stored-state.test.ts',
        'is rejected if a later life resumes from a state that the recorded one has left behind',
      ],
    ],
  },
  {
    name: 'lost-output-delivered',
    promise: 'An output that had not left at a crash counts as lost.',
    file: 'checker/conformance/search/decide.ts',
    edit: ['bound.timeline.some(hasUnsent)', 'false'],
    caughtBy: [['checker/conformance/restarts/lost-steps.test.ts', 'counts as lost unless it has left']],
  },
  {
    name: 'lost-output-excuses-all',
    promise: 'Only an invariant that reads a lost output may be false until the restart.',
    file: 'checker/conformance/invariants.ts',
    edit: ['unsent.includes(slot)', 'slot >= 0'],
    caughtBy: [
      ['checker/conformance/restarts/lost-steps.test.ts', 'excuses no invariant on other variables'],
    ],
  },
  {
    name: 'second-name-unjudged',
    promise: 'Two names with the same archetype and id are judged apart.',
    file: 'checker/conformance/instances/id-collisions.ts',
    edit: ['apart.length + 1', 'apart.length'],
    caughtBy: [['checker/conformance/instances/batches.test.ts', 'is judged too']],
  },
  {
    name: 'release-logged-late',
    promise: 'An output that a consumer got does not count as lost.',
    file: 'runtime/tracing/trace-files.ts',
    edit: ['if (isUrgent) this.flush();', ''],
    caughtBy: [
      [
        'checker/conformance/instances/batches.test.ts',
        'says that an output has left before a consumer can end the process',
      ],
    ],
  },
  {
    name: 'queued-output-delivered',
    promise: 'An output that is queued at a crash counts as lost.',
    file: 'checker/conformance/binding/lost-outputs.ts',
    edit: ['...whole.filter(isOver).flatMap(untakenIn),', ''],
    caughtBy: [
      [
        'checker/conformance/instances/batches.test.ts',
        'says that the host has taken %d outputs, even after the end',
      ],
    ],
  },
  {
    name: 'digest-trusted',
    promise: 'A right run conforms although two of its long messages have one digest.',
    file: 'checker/conformance/replay/script.ts',
    edit: ['new Set(this.guessedParts)', 'new Set<number>()'],
    caughtBy: [
      [
        'checker/conformance/long-messages.test.ts',
        'conform exactly if the reads are a subsequence of the sends, also if some are equal',
      ],
    ],
  },
];
