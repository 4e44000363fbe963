import type { CodeMutant } from '../mutant.ts';

const folder = 'runtime/node/instances';
const requests = `${folder}/requests.test.ts`;
const resuming = `${folder}/resuming.test.ts`;

export const instancesMutants: readonly CodeMutant[] = [
  {
    name: 'crowd-not-throttled',
    promise: 'Due instances resume slowly while over 10,000 are in memory.',
    file: 'runtime/node/instances/share.ts',
    edit: ['step < crowdedSteps && this.isCrowded()', 'false'],
    caughtBy: [
      [
        'runtime/node/instances/sweeps.test.ts',
        'due instances resume a page a second only above 10,000 in memory: %i',
      ],
    ],
  },
  {
    name: 'task-limit-exceeded',
    promise: 'At most `concurrency` calls run at once.',
    file: 'runtime/resources/calls/task-queue.ts',
    edit: ['size >= place.concurrency', 'size > place.concurrency'],
    caughtBy: [
      [
        `${folder}/limits.test.ts`,
        'due instances keep to the limit, wait outside memory, and each calls once',
      ],
    ],
  },
  {
    name: 'task-queue-in-memory',
    promise: 'Instances wait on disk for a full queue of calls.',
    file: 'runtime/resources/calls/task.ts',
    edit: ['?.isFull !== true', '!== null'],
    caughtBy: [
      [
        `${folder}/limits.test.ts`,
        'due instances keep to the limit, wait outside memory, and each calls once',
      ],
    ],
  },
  {
    name: 'task-queued-past-lease',
    promise: 'A replaced owner starts no further task.',
    file: 'runtime/resources/calls/task.ts',
    edit: ['unsure === undefined', 'true'],
    caughtBy: [
      [`${folder}/limits.test.ts`, 'a waiting call does not start once the process has lost its instances'],
    ],
  },
  {
    name: 'crash-never-parks',
    promise: 'An instance that keeps ending its process is parked.',
    file: 'runtime/node/instances/crashes/detector.ts',
    edit: ['note.points >= parkingPoints', 'false'],
    caughtBy: [
      [
        `${folder}/crashes.test.ts`,
        'only the instance whose task throws in each life is parked, until it is retried',
      ],
    ],
  },
  {
    name: 'crash-blames-neighbour',
    promise: 'A crash counts only against the instance that caused it.',
    file: 'runtime/node/instances/crashes/detector.ts',
    edit: ['?.get(id)', '?.values().next().value'],
    caughtBy: [
      [
        `${folder}/crashes.test.ts`,
        'only the instance whose task throws in each life is parked, until it is retried',
      ],
    ],
  },
  {
    name: 'failure-reported-unstored',
    promise: 'A failure is reported only if it is stored.',
    file: 'runtime/node/instances/share.ts',
    edit: ["row?.status === 'failed'", 'row'],
    caughtBy: [[`${folder}/moving.test.ts`, 'a failure that could not be stored is not reported as an end']],
  },
  {
    name: 'census-takes-late-count',
    promise: 'A scrape gives the last counts.',
    file: 'runtime/node/instances/census.ts',
    edit: [' && time >= this.last.time', ''],
    caughtBy: [['runtime/node/instance-metrics.test.ts', 'ignore a count that arrives after a newer one']],
  },
  {
    name: 'instance-start-unsynced',
    promise: 'A method resolves once its change is on disk.',
    file: `${folder}/share.ts`,
    edit: ['record.synced().then(() => lifecycle === undefined)', 'lifecycle === undefined'],
    caughtBy: [[requests, 'resolves once the instance is on disk']],
  },
  {
    name: 'instance-leaves-with-calls',
    promise: 'The spec may keep the id of a call, and answer later.',
    file: `${folder}/stay.ts`,
    edit: ['      !this.hasCalls &&\n', ''],
    caughtBy: [[requests, 'keeps the instance in memory until it has been answered or given up']],
  },
  {
    name: 'instance-forgets-own-resource',
    promise: 'An instance stays running if a resource of its own would forget something.',
    file: `${folder}/stay.ts`,
    edit: ['if (this.canRecreateResources())', 'if (true)'],
    caughtBy: [[resuming, 'stays in memory if a resource of its own would forget something']],
  },
  {
    name: 'instance-deadline-unnoted',
    promise: 'A waiting instance is woken by its deadline.',
    file: `${folder}/share.ts`,
    edit: ['this.sweeps[lifecycle.status]?.note(lifecycle.time);', 'return;'],
    caughtBy: [[resuming, 'leaves memory, and comes back at its deadline']],
  },
  {
    name: 'instance-ignores-constants',
    promise: 'If a constant has changed, the node resumes every waiting instance once.',
    file: `${folder}/program.ts`,
    edit: ['code, version, texts]', 'code, version]'],
    caughtBy: [[resuming, 'gets the deadline of a changed constant']],
  },
  {
    name: 'instance-unfit-for-good',
    promise: 'Every start of the program tries again an instance whose state did not fit.',
    file: `${folder}/stay-manager.ts`,
    edit: ['errorOf(thrown), unfit)', 'errorOf(thrown), undefined)'],
    caughtBy: [[resuming, 'is rolled back by starting the old program']],
  },
  {
    name: 'instance-migrates-newer',
    promise: 'A state with a higher version is never migrated.',
    file: 'runtime/kernel/durable-state/migration.ts',
    edit: ['isTooNew(state, resumer)', 'false'],
    caughtBy: [
      [
        'cli/deployment-settings.test.ts',
        'a state of a higher version fails the deployment of a run, and makes a host warn',
      ],
    ],
  },
  {
    name: 'instance-value-fails-store',
    promise: 'A failure ends only its own instance.',
    file: 'runtime/kernel/durable-state/keeper.ts',
    edit: ['if (problem !== undefined) throw problem;', ''],
    caughtBy: [[requests, 'by %s parks that instance at its last commit']],
  },
  {
    name: 'instance-starts-task-in-grace',
    promise: 'No task starts during the grace period.',
    file: `${folder}/share.ts`,
    edit: ['this.stayManager.isDraining = true;', ''],
    caughtBy: [[resuming, 'takes its result in a grace period, and starts no other task']],
  },
  {
    name: 'instance-expires-after-new-start',
    promise: 'Only a finished instance is deleted after the retention.',
    file: `${folder}/share.ts`,
    edit: ["if (status === 'finished' && time + retentionMilliseconds <= clock.now()) ", ''],
    caughtBy: [
      [`${folder}/sweeps.test.ts`, 'outlives the retention of its id, if it has started again and is %s'],
    ],
  },
  {
    name: 'instance-ignores-operators',
    promise: 'If the spec or a constant has changed, the node resumes every waiting instance once.',
    file: `${folder}/stay.ts`,
    edit: ['this.hasCalledOperator = true;', ''],
    caughtBy: [[`${folder}/sweeps.test.ts`, 'get the deadline of a changed %s']],
  },
  {
    name: 'instance-ignores-definitions',
    promise: 'If the spec or a constant has changed, the node resumes every waiting instance once.',
    file: `${folder}/program.ts`,
    edit: ['module.digest ?? ', ''],
    caughtBy: [[`${folder}/sweeps.test.ts`, 'notice a changed definition without a constant operator']],
  },
  {
    name: 'instance-woken-after-stop',
    promise: 'A stopped instance stays at its last commit, even past its deadline.',
    file: `${folder}/share.ts`,
    edit: [' && !hasEnded(lifecycle) && isDue', ''],
    caughtBy: [[`${folder}/sweeps.test.ts`, 'is not resumed for %s once it is stopped']],
  },
  {
    name: 'instance-behind-sweep',
    promise: 'A waiting instance is woken by its deadline.',
    file: `${folder}/sweep.ts`,
    edit: ['this.noted <= (', 'this.noted < ('],
    caughtBy: [[`${folder}/sweeps.test.ts`, 'a sweep that is visiting time 10 finds a new entry at %i']],
  },
  {
    name: 'instance-retry-unsynced',
    promise: 'A method resolves once its change is on disk.',
    file: `${folder}/share.ts`,
    edit: ['await record.synced();\n    return isParked;', 'return isParked;'],
    caughtBy: [[`${folder}/guarantees.test.ts`, '%s does not resolve']],
  },
  {
    name: 'instance-wait-ignores-signal',
    promise: 'A signal ends a wait.',
    file: `${folder}/instances.ts`,
    edit: ["signalOf('wait', options)", 'undefined'],
    caughtBy: [[`${folder}/guarantees.test.ts`, 'a wait ends when its signal aborts, and other waits go on']],
  },
  {
    name: 'instance-leaves-with-task',
    promise: 'An instance is waiting only if no task is under way.',
    file: `${folder}/stay.ts`,
    edit: ['return !part.isUnderWay', 'return true'],
    caughtBy: [[`${folder}/guarantees.test.ts`, 'an instance stays running if it %s']],
  },
  {
    name: 'instance-finished-in-procedure',
    promise: 'An instance is finished when it has reached Done.',
    file: `${folder}/record.ts`,
    edit: [" && asTuple(fieldOf(state, 'calls')).length === 0", ''],
    caughtBy: [
      [`${folder}/guarantees.test.ts`, 'an instance is not finished while its last call of a procedure runs'],
    ],
  },
  {
    name: 'instance-call-repeated',
    promise: 'A call in doubt rejects, and only a wait goes on.',
    file: `${folder}/instances.ts`,
    edit: ["request.op === 'wait' && ", ''],
    caughtBy: [[`${folder}/moving.test.ts`, 'repeats a wait whose reply is lost, but no call']],
  },
  {
    name: 'instance-run-by-two',
    promise: 'Only the owner of an instance runs it.',
    file: `${folder}/share.ts`,
    edit: [' || !this.table.owns(id)', ''],
    caughtBy: [[`${folder}/moving.test.ts`, 'leaves its deadline to the owner']],
  },
  {
    name: 'instance-lingers-after-loss',
    promise: 'A process that loses its connection drops its instances from memory.',
    file: `${folder}/share.ts`,
    edit: ['isLost ? 0 : ', ''],
    caughtBy: [
      [
        `${folder}/moving.test.ts`,
        'leaves at once if the share is lost, and only its unread calls are repeated',
      ],
    ],
  },
  {
    name: 'task-in-foreign-context',
    promise: 'A task sees the async context of its creation.',
    file: 'runtime/async-context.ts',
    edit: ['scope.runInAsyncScope(action)', 'action()'],
    caughtBy: [
      [
        'runtime/node/instances/callers.test.ts',
        'the functions of an archetype see the async context of their creation',
      ],
    ],
  },
  {
    name: 'call-behind-abandoned',
    promise: 'A read gives the oldest call whose caller has not given up.',
    file: 'runtime/resources/calls/endpoint.ts',
    edit: ['if (!wasRead) this.skipSettled();', ''],
    caughtBy: [
      [
        'runtime/node/instances/callers.test.ts',
        'a call is answered once the refused one at place %i has given up',
      ],
    ],
  },
  {
    name: 'setting-changed',
    promise: 'An instance that waits for a setting is resumed at every start.',
    file: 'runtime/node/instances/stay.ts',
    edit: ['this.hasReadSetting = true;', ''],
    caughtBy: [
      [
        'runtime/node/instances/settings.test.ts',
        'a start resumes only the instances that wait for a setting in %s',
      ],
    ],
  },
  {
    name: 'changed-type-untested',
    promise: 'A stored value is tested if the types have changed.',
    file: 'runtime/kernel/durable-state/migration.ts',
    edit: [" && stored.get('types') === resumer.types", ''],
    caughtBy: [
      ['runtime/node/instances/types.test.ts', '%s resumes outside its type until the type changes'],
    ],
  },
  {
    name: 'patch-of-other-base',
    promise: 'An instance is shown as it is on disk.',
    file: 'runtime/node/instances/entry-table.ts',
    edit: [' || crc32(state) !== checksum', ''],
    caughtBy: [
      [
        'runtime/node/instances/large-states.test.ts',
        'a reader follows a base that is replaced under it, and reports one that is lost',
      ],
    ],
  },
  {
    name: 'leaf-with-other-shapes',
    promise: 'A large state is stored as it is.',
    file: 'runtime/tla/codec/encode.ts',
    edit: ['shape === shapes[at]', 'true'],
    caughtBy: [
      [
        'runtime/node/instances/large-states.test.ts',
        'remembered encodings and differences equal fresh ones (seed 2)',
      ],
    ],
  },
  {
    name: 'version-input-unconverted',
    promise: 'An input is never read under another version.',
    file: 'runtime/node/instances/versions.ts',
    edit: ['conversions[from ?? NaN]', 'conversions[from ?? NaN] ?? {}'],
    caughtBy: [['runtime/node/instances/moving.test.ts', 'no input or result passes unconverted']],
  },
  {
    name: 'missing-key-in-silence',
    promise: 'A node warns if a table of a durable archetype lacks a key of its initial value.',
    file: 'runtime/kernel/durable-state/keeper.ts',
    edit: ['of this.lackingTables)', 'of this.lackingTables.slice(0, 0))'],
    caughtBy: [
      [
        'runtime/node/warnings.test.ts',
        'gets a warning if it is a variable of a durable archetype that begins as %s',
      ],
    ],
  },
  {
    name: 'stored-type-in-silence',
    promise: 'A node warns if the stored value of a persistent variable breaks its annotation.',
    file: 'runtime/node/binding/stored-types.ts',
    edit: ['type.accepts(value) ||', 'true ||'],
    caughtBy: [
      ['runtime/node/warnings.test.ts', 'a node warns if a stored value breaks the type of used%s via %s'],
    ],
  },
  {
    name: 'stored-type-unchecked',
    promise: 'The verdict of a deployment names a stored value that breaks its new type.',
    file: 'checker/deployment/step.ts',
    edit: ['this.noteMisfits(found, next, first);', ''],
    caughtBy: [
      [
        'cli/deployment-stored.test.ts',
        'the verdict names a stored value that breaks its new type, although no step reads it',
      ],
    ],
  },
  {
    name: 'other-spec-in-silence',
    promise: "A node warns if it resumes another spec's state under the same version.",
    file: 'runtime/kernel/durable-state/keeper.ts',
    edit: ['if (this.isOfOtherSpec) {', 'if (false) {'],
    caughtBy: [['runtime/node/other-spec.test.ts', 'a node warns once of the %s instances of another spec']],
  },
  {
    name: 'other-spec-of-old-release',
    promise: 'A node notices the waiting instances of another spec that an earlier release has stored.',
    file: 'runtime/node/instances/stay-manager.ts',
    edit: ['this.compareDigestOfRow(record);', ''],
    caughtBy: [
      [
        `${folder}/stored-instances.test.ts`,
        'a node warns once if it resumes the orders of 0.2.0 with another spec',
      ],
    ],
  },
  {
    name: 'left-behind-without-error',
    promise: 'The error of an instance with a higher version says what it waits for.',
    file: 'runtime/node/instances/stay-manager.ts',
    edit: ['error: storableError(refusal.message)', 'error: undefined'],
    caughtBy: [
      [
        `${folder}/moving.test.ts`,
        'an instance that a rollback has left behind has an error until its program is back',
      ],
    ],
  },
  {
    name: 'result-unconverted',
    promise: '`convert` gives the `wait` of an older process its own form of the result.',
    file: 'runtime/node/instances/versions.ts',
    edit: ['conversion.result === undefined', 'true'],
    caughtBy: [[`${folder}/moving.test.ts`, 'with convert, an old process can wait for a newer instance']],
  },
  {
    name: 'result-migrated-in-silence',
    promise: '`wait` says why it could not migrate a result.',
    file: 'runtime/node/instances/versions.ts',
    edit: ['stored.error !== undefined', 'true'],
    caughtBy: [[`${folder}/moving.test.ts`, 'wait says so if migrate %s']],
  },
  {
    name: 'version-newer-parked',
    promise: 'An instance with a higher version waits for its program.',
    file: 'runtime/node/instances/stay-manager.ts',
    edit: ['stored <= own', 'true'],
    caughtBy: [
      [
        'runtime/node/instances/moving.test.ts',
        'an older program neither wakes, parks nor deletes a newer instance',
      ],
    ],
  },
  {
    name: 'postponed-past-deadline',
    promise: 'An instance stays in memory if another branch waits for a deadline.',
    file: 'runtime/node/instances/stay.ts',
    edit: ['this.hasDeadlineOn(resource)', 'false'],
    caughtBy: [
      [
        'runtime/node/instances/limits.test.ts',
        'a full queue makes no instance miss the deadline of another branch',
      ],
    ],
  },
  {
    name: 'admission-lasts-for-ever',
    promise: 'Instances that call in a loop make room for the others.',
    file: 'runtime/node/instances/admission.ts',
    edit: ['this.repeats < mostRepeats && ', ''],
    caughtBy: [
      [
        'runtime/node/instances/limits.test.ts',
        'instances that call in a loop take turns, and most stay on disk',
      ],
    ],
  },
  {
    name: 'absent-instance-is-forgotten',
    promise: 'Instances in memory cannot keep another on disk for ever.',
    file: 'runtime/resources/calls/task-queue.ts',
    edit: ['this.isFull && this.endedInFront < mostCallsInFront', 'this.isFull'],
    caughtBy: [
      [
        'runtime/node/instances/limits.test.ts',
        'instances that stay in memory do not keep another on disk for ever',
      ],
    ],
  },
  {
    name: 'full-queue-starves-branch',
    promise: 'A fair branch that a full queue has blocked joins the queue at its next try.',
    file: 'runtime/node/instances/stay.ts',
    edit: ['call.isFair || hasIdled', 'hasIdled'],
    caughtBy: [['runtime/node/instances/limits.test.ts', '%s']],
  },
  {
    name: 'turns-alone-are-not-stored',
    promise: 'An instance keeps its turns even if its steps change nothing else.',
    file: 'runtime/node/instances/stay-manager.ts',
    edit: ['if (this.table.owns(id)) record.storeTurns();', ''],
    caughtBy: [['runtime/node/instances/fair-turns.test.ts', 'keeps them if its node closes']],
  },
  {
    name: 'each-call-of-a-step-counts',
    promise: 'A workflow waits on disk only once, however many calls one step starts.',
    file: 'runtime/node/instances/stay.ts',
    edit: ['this.hasUsedAdmission = true;', ''],
    caughtBy: [
      [
        'runtime/node/instances/limits.test.ts',
        '40 calls in one step count as one, so a workflow still waits on disk only once',
      ],
    ],
  },
];
