import type { CodeMutant } from '../mutant.ts';

export const kernelMutants: readonly CodeMutant[] = [
  {
    name: 'refused-input-keeps-variables',
    promise: 'The step that has read a bad line is undone.',
    file: 'runtime/kernel/committer.ts',
    edit: [' || this.screen !== undefined', ''],
    caughtBy: [
      [
        'runtime/kernel/dry-runs/look-ahead.test.ts',
        'an input that fails a later step leaves no trace in the variables',
      ],
    ],
  },
  {
    name: 'look-ahead-misses-own-writes',
    promise: 'A line that a later step would fail on is skipped.',
    file: 'runtime/kernel/dry-runs/look-ahead.ts',
    edit: ['writes?.values.get(keyOf(indices)) ?? ', ''],
    caughtBy: [
      [
        'runtime/kernel/dry-runs/look-ahead.test.ts',
        'the steps ahead see their own writes to a variable, which does not get them',
      ],
    ],
  },
  {
    name: 'look-ahead-passes-lock',
    promise: 'The look-ahead invents no failure.',
    file: 'runtime/kernel/dry-runs/look-ahead.ts',
    edit: ["return kind === 'sink';", 'return true;'],
    caughtBy: [
      ['runtime/kernel/dry-runs/look-ahead.test.ts', 'the steps ahead end at a write that may wait'],
    ],
  },
  {
    name: 'look-ahead-changes-caller',
    promise: 'The look-ahead runs on a copy of the variables.',
    file: 'runtime/kernel/dry-runs/look-ahead.ts',
    edit: ['return valuesIn(this.ownFrameFor(frame));', 'return valuesIn(frame);'],
    caughtBy: [
      [
        'runtime/kernel/dry-runs/look-ahead.test.ts',
        'the steps ahead change only their own copy of a variable that a procedure has by reference',
      ],
    ],
  },
  {
    name: 'kept-set-replaces-read',
    promise: 'A kept set is valid while an attempt repeats the reads of the last.',
    file: 'runtime/kernel/evaluation/kept-values.ts',
    edit: [' && this.position === this.recalledAt', ''],
    caughtBy: [
      [
        'runtime/kernel/evaluation/kept-values.test.ts',
        'a set that reads a resource is computed in each attempt, and a later set is kept',
      ],
    ],
  },
  {
    name: 'missing-key-is-silent',
    promise: 'A write to a missing key warns in a program.',
    file: 'runtime/kernel/scheduling/scheduler.ts',
    edit: ['withWarningListener(this.warnings, this.sections);', 'this.sections();'],
    caughtBy: [['runtime/node/warnings.test.ts', 'a write to a missing key warns once for each place']],
  },
  {
    name: 'volatile-variable-is-silent',
    promise: 'A node warns if a durable archetype changes a variable that is only in memory.',
    file: 'runtime/kernel/assumptions/audit.ts',
    edit: ['this.warnIfLostAtRestart(name, resource);', ';'],
    caughtBy: [['runtime/node/warnings.test.ts', 'a strict node warns once of each variable, and runs']],
  },
  {
    name: 'tasks-not-saved',
    promise: 'Only a task whose result was not read counts as interrupted.',
    file: 'runtime/kernel/durable-state/keeper.ts',
    edit: [' && saved.tasks === tasks', ''],
    caughtBy: [
      ['runtime/node/guarantees.test.ts', 'a task counts as interrupted exactly if its result was not read'],
    ],
  },
  {
    name: 'decides-before-sync',
    promise: 'No outsider sees state that a crash could undo.',
    file: 'runtime/kernel/committer.ts',
    edit: ['await this.pending.released();', ''],
    caughtBy: [
      [
        'runtime/node/guarantees.test.ts',
        'a write to a replicated variable waits until earlier changes are on disk',
      ],
    ],
  },
  {
    name: 'variable-forgets-dependency',
    promise: 'No outsider sees state that a crash could undo.',
    file: 'runtime/kernel/contract/variable-resource.ts',
    edit: ['this.dependsOnStores = scope.dependsOnStores;', ''],
    caughtBy: [['runtime/node/guarantees.test.ts', 'if other archetypes pass it on through %s']],
  },
  {
    name: 'parameter-forgotten',
    promise: 'A value parameter is stored once the archetype has assigned it.',
    file: 'runtime/kernel/durable-state/keeper.ts',
    edit: ['for (const name of Object.keys(this.stored?.variables ?? {})) this.unchanged.delete(name);', ''],
    caughtBy: [
      [
        'runtime/node/guarantees.test.ts',
        'keeps an assigned value parameter, even if the host once passes the same value',
      ],
    ],
  },
  {
    name: 'other-archetype-resumes',
    promise: 'A stored state must have the name of the archetype.',
    file: 'runtime/kernel/durable-state/migration.ts',
    edit: [
      'if (state.archetype !== main.name) return [`it was stored by the archetype ${state.archetype}`];',
      '',
    ],
    caughtBy: [['runtime/node/guarantees.test.ts', 'refuses the state of another archetype']],
  },
  {
    name: 'newer-version-resumes',
    promise: 'A stored state with another version does not fit.',
    file: 'runtime/kernel/durable-state/migration.ts',
    edit: ['state.version !== version', 'state.version < version'],
    caughtBy: [['runtime/node/guarantees.test.ts', 'refuses the state of a later version']],
  },
  {
    name: 'lost-procedure-ignored',
    promise: 'The procedures on the stack must still fit.',
    file: 'runtime/kernel/durable-state/migration.ts',
    edit: [
      'differences.push(`it is in the procedure ${call.procedure}, which the spec lacks`);',
      'continue;',
    ],
    caughtBy: [
      ['runtime/node/guarantees.test.ts', 'refuses a state that is in a procedure which the spec has lost'],
    ],
  },
  {
    name: 'migrates-always',
    promise: 'migrate is called only if the stored state does not fit.',
    file: 'runtime/kernel/durable-state/migration.ts',
    edit: [
      'if (differences.length === 0) return { state',
      'if (differences.length === 0 && !migrate) return { state',
    ],
    caughtBy: [['runtime/node/guarantees.test.ts', 'does not call migrate for a state that fits']],
  },
  {
    name: 'released-during-write',
    promise: 'Effects wait until all earlier changes are on disk.',
    file: 'runtime/kernel/durability/durable-store.ts',
    edit: ['this.openBatch : this.openBatch - 1;', 'this.openBatch : this.syncedBatch;'],
    caughtBy: [
      ['runtime/kernel/release-order.test.ts', 'wait for their own batch, behind %i of an earlier one'],
    ],
  },
  {
    name: 'released-with-earlier-batch',
    promise: "Effects wait until their section's changes are on disk.",
    file: 'runtime/kernel/durability/durable-store.ts',
    edit: ['if (pending.batch > this.syncedBatch) break;', ''],
    caughtBy: [
      ['runtime/kernel/release-order.test.ts', 'wait for their own batch, behind %i of an earlier one'],
    ],
  },
  {
    name: 'effects-overtake',
    promise: 'Messages leave in commit order.',
    file: 'runtime/kernel/durability/durable-store.ts',
    edit: [' && this.firstEffect === this.effects.length) this.runCallback', ') this.runCallback'],
    caughtBy: [
      ['runtime/kernel/release-order.test.ts', 'leave in commit order, even if one of them causes another'],
    ],
  },
  {
    name: 'released-after-failure',
    promise: 'After the storage has failed, nothing further is sent or answered.',
    file: 'runtime/kernel/durability/durable-store.ts',
    edit: ['      lost?.(this.failure);\n      return;', '      lost?.(this.failure);'],
    caughtBy: [
      [
        'runtime/kernel/release-order.test.ts',
        'no longer leave once its storage has failed, even while it was idle',
      ],
    ],
  },
  {
    name: 'long-queue-loses-effects',
    promise: 'Every committed effect is released.',
    file: 'runtime/kernel/durability/durable-store.ts',
    edit: [
      'this.effects = this.effects.slice(this.firstEffect);\n      this',
      'this.effects = [];\n      this',
    ],
    caughtBy: [
      ['runtime/kernel/release-order.test.ts', 'wait for their own batch, behind %i of an earlier one'],
    ],
  },
  {
    name: 'idle-failure-unnoticed',
    promise: 'A node fails when its data directory is removed.',
    file: 'runtime/kernel/durability/durable-store.ts',
    edit: ['storage.onFailure?.((error) => this.failWith(error));', ''],
    caughtBy: [
      [
        'runtime/kernel/release-order.test.ts',
        'no longer leave once its storage has failed, even while it was idle',
      ],
    ],
  },
  {
    name: 'second-store-not-awaited',
    promise: 'No outsider sees state that a crash could undo.',
    file: 'runtime/kernel/durability/pending-effects.ts',
    edit: ['position === stores.length - 1', 'position === 0'],
    caughtBy: [['runtime/node/guarantees.test.ts', 'if other archetypes pass it on through %s']],
  },
  {
    name: 'fair-order-shared',
    promise: 'The branch that has waited longest is tried first.',
    file: 'runtime/kernel/evaluation/chooser.ts',
    edit: ['this.fairChoices[this.label] ??= []', 'this.fairChoices[0] ??= []'],
    caughtBy: [['runtime/kernel/evaluation/chooser.test.ts', 'keeps %s apart']],
  },
  {
    name: 'fair-order-one-site',
    promise: 'The branch that has waited longest is tried first.',
    file: 'runtime/kernel/evaluation/chooser.ts',
    edit: ['const known = sites[site];', 'const known = sites[0];'],
    caughtBy: [['runtime/kernel/evaluation/chooser.test.ts', 'keeps %s apart']],
  },
  {
    name: 'last-choice-untried',
    promise: 'A step blocks only after it has tried every combination of its choices.',
    file: 'runtime/kernel/evaluation/chooser.ts',
    edit: ['digit.tried < digit.ceiling', 'digit.tried < digit.ceiling - 1'],
    caughtBy: [
      [
        'runtime/kernel/evaluation/chooser.test.ts',
        'tries every combination exactly once before a section counts as blocked',
      ],
    ],
  },
  {
    name: 'labels-share-rotation',
    promise: 'Successive steps at a label rotate through the combinations.',
    file: 'runtime/kernel/evaluation/chooser.ts',
    edit: ['this.countersByLabel[this.label] ??=', 'this.countersByLabel[0] ??='],
    caughtBy: [['runtime/kernel/evaluation/chooser.test.ts', 'keeps %s apart']],
  },
  {
    name: 'inner-choice-keeps-its-origin',
    promise: 'A choice inside a rare branch gets all its alternatives.',
    file: 'runtime/kernel/evaluation/chooser.ts',
    edit: ['digit.origin = origins === undefined ?', 'digit.origin = origins === undefined || depth > 0 ?'],
    caughtBy: [['agreement/idle-choices.test.ts', 'a label does not idle for ever if %s']],
  },
  {
    name: 'fair-rival-takes-precedence',
    promise: 'After a wait for a locked fair branch, the step goes on with that branch.',
    file: 'runtime/kernel/evaluation/chooser.ts',
    edit: ['else this.fairChoiceAt(site, ceiling).start = chosen;', ''],
    caughtBy: [
      [
        'runtime/kernel/evaluation/chooser.test.ts',
        'goes on with the fair branch that a step has waited for, and then with the one that has waited longest',
      ],
    ],
  },
  {
    name: 'instance-starts-at-first-branch',
    promise: 'A fair branch of an instance gets its turn, although the instance keeps leaving memory.',
    file: 'runtime/kernel/context.ts',
    edit: ['this.chooser.resumeTurns?.(turnsIn(instance.storedTurns, this.sections));', ''],
    caughtBy: [['runtime/node/instances/fair-turns.test.ts', 'takes its branches in strict turns']],
  },
  {
    name: 'instance-never-waits-long',
    promise: 'A slow fair branch of an instance gets its turn, although the instance keeps leaving memory.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: ['this.carried.limitsByLabel[label] = limits;', ';'],
    caughtBy: [
      [
        'runtime/node/instances/fair-choices.test.ts',
        'an instance that leaves memory in each round reaches a last fair branch that %s',
      ],
    ],
  },
  {
    name: 'instance-keeps-its-long-limit',
    promise: 'The limit of the waits of an instance falls once a wait has sufficed.',
    file: 'runtime/kernel/evaluation/wait-limit.ts',
    edit: ['this.ofLabel = needed;', ''],
    caughtBy: [
      ['runtime/node/instances/fair-choices.test.ts', 'for an instance that has read the file since'],
    ],
  },
  {
    name: 'each-activation-awaits-stalled-commit',
    promise: 'A commit that hangs delays an instance only once.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: ['carried?.stalled ?? new', 'new'],
    caughtBy: [
      ['runtime/node/instances/fair-choices.test.ts', 'a commit that hangs delays each instance once'],
    ],
  },
  {
    name: 'taken-task-stays-stored',
    promise: 'A running archetype forgets a shared task whose result another has taken.',
    file: 'runtime/kernel/durable-state/tasks.ts',
    edit: ['this.owner?.onTakenByOther(this.names)', 'void this.names'],
    caughtBy: [
      ['runtime/node/resuming.test.ts', 'is not interrupted by %s, once another has taken its result'],
    ],
  },
  {
    name: 'unread-task-kept',
    promise: 'A task whose result no step can read after migrate does not block its next start.',
    file: 'runtime/kernel/durable-state/migration.ts',
    edit: ['withoutUnreadTasks(state, migrated, resumer.mappings)', 'migrated'],
    caughtBy: [['runtime/node/unread-tasks.test.ts', 'starts again if the process has moved %s']],
  },
  {
    name: 'finished-starter-interrupts',
    promise: 'A finished archetype forgets a shared task whose result another has taken.',
    file: 'runtime/kernel/durable-state/keeper.ts',
    edit: ['this.isStillHome?.() !== true', 'true'],
    caughtBy: [
      [
        'runtime/node/resuming.test.ts',
        'gives the waiter of a finished %s only %s, however often they restart',
      ],
    ],
  },
  {
    name: 'finished-starter-overwrites',
    promise: 'An archetype that has ended never writes over a later one with its name.',
    file: 'runtime/resources/durable/durable-state.ts',
    edit: ['store.isOpen && marks.get(name) === mark', 'store.isOpen'],
    caughtBy: [
      [
        'runtime/node/resuming.test.ts',
        'does not let a finished starter overwrite a later archetype with its name',
      ],
    ],
  },
  {
    name: 'finished-starter-writes-closed-store',
    promise: 'An archetype that has ended never writes to a closed store.',
    file: 'runtime/resources/durable/durable-state.ts',
    edit: ['store.isOpen && marks.get(name) === mark', 'marks.get(name) === mark'],
    caughtBy: [
      [
        'runtime/node/resuming.test.ts',
        'gives its result although the finished starter has closed its store',
      ],
    ],
  },
  {
    name: 'interrupted-element-forgotten',
    promise: 'A task whose result was not read counts as interrupted.',
    file: 'runtime/kernel/durable-state/tasks.ts',
    edit: ['task.wake();\n    this.update(task, name);\n    this.elements.set(task, name);', 'task.wake();'],
    caughtBy: [
      [
        'runtime/node/guarantees.test.ts',
        'learns of an interrupted task in a map, even after a second crash',
      ],
    ],
  },
  {
    name: 'close-hides-failures',
    promise: 'node.close() rejects if something was lost.',
    file: 'runtime/node/node.ts',
    edit: [
      'if (failures.length > 0) throw timeout ?? failures.at(-1);',
      'if (timeout !== undefined) throw timeout;',
    ],
    caughtBy: [
      [
        'runtime/node/node.test.ts',
        'but lets mailboxes linger for their own time, and rejects for their lost messages',
      ],
    ],
  },
  {
    name: 'decides-despite-late-veto',
    promise: 'If another resource vetoes, the other replicas never hear of the section.',
    file: 'runtime/kernel/committer.ts',
    edit: ['if (agreed && decider !== undefined) {', 'if (decider !== undefined) {'],
    caughtBy: [['runtime/kernel/context.test.ts', 'asks no decider if %s']],
  },
  {
    name: 'late-yes-overrules-veto',
    promise: 'A section commits only if no resource vetoes.',
    file: 'runtime/kernel/committer.ts',
    edit: ['[agreed, ...(pending ?? [])]', 'pending ?? []'],
    caughtBy: [
      ['runtime/kernel/context.test.ts', "does not let one resource's late approval overrule another's veto"],
    ],
  },
  {
    name: 'aborted-print',
    promise: 'An aborted attempt has no effect.',
    file: 'runtime/kernel/committer.ts',
    edit: [
      'clear(this.touched);\n    clear(this.effects);\n  }\n\n  // --- commit',
      'clear(this.touched);\n  }\n\n  // --- commit',
    ],
    caughtBy: [['runtime/kernel/context.test.ts', 'prints nothing for a branch that has blocked']],
  },
  {
    name: 'answer-without-lease',
    promise: 'A replaced owner gives no answer from outdated state.',
    file: 'runtime/kernel/durability/durable-store.ts',
    edit: ['this.storage.isLeased?.() === false', 'false'],
    caughtBy: [
      ['runtime/kernel/leases.test.ts', 'a replaced process gives no answer from its outdated state'],
    ],
  },
  {
    name: 'task-alone-not-stored',
    promise: 'After a restart, a task whose result was not read gives "interrupted".',
    file: 'runtime/kernel/durable-state/keeper.ts',
    edit: [' && saved.tasks === tasks', ''],
    caughtBy: [
      [
        'runtime/kernel/stored-calls.test.ts',
        'a section that only starts a task or takes its result stores that',
      ],
    ],
  },
  {
    name: 'recorded-task-not-stored',
    promise: 'After a restart, a task whose result was not read gives "interrupted".',
    file: 'runtime/kernel/recording/recorded-context.ts',
    edit: ['this.keeper?.tasks.noteWrite(named.resource, indices);', ''],
    caughtBy: [
      [
        'runtime/node/elements.test.ts',
        'a task under two indices is interrupted by a restart (recorded: %s)',
      ],
    ],
  },
  {
    name: 'inspect-changes-locals',
    promise: 'Inspecting a node changes nothing.',
    file: 'runtime/kernel/dry-runs/inspection.ts',
    edit: ['copyOf(this.top.frame)', 'this.top.frame'],
    caughtBy: [
      [
        'runtime/node/interference.test.ts',
        'inspect changes no variable of a section that has just been woken',
      ],
    ],
  },
  {
    name: 'inspect-aborts-commit',
    promise: 'Inspecting a node changes nothing.',
    file: 'runtime/kernel/dry-runs/inspection.ts',
    edit: ['if (resource.owner === undefined) resource.abort();', 'resource.abort();'],
    caughtBy: [
      [
        'runtime/node/interference.test.ts',
        'inspect keeps the write of a commit that another section waits for',
      ],
    ],
  },
  {
    name: 'clock-locked',
    promise: 'Reading a clock never blocks.',
    file: 'runtime/resources/channels/clock-resource.ts',
    edit: ['override toLock(): undefined {}', ''],
    caughtBy: [['runtime/kernel/slow-sections.test.ts', 'keeps no other section from %s']],
  },
  {
    name: 'time-per-attempt',
    promise: 'All attempts at a section read one time.',
    file: 'runtime/resources/channels/clock-resource.ts',
    edit: ['if (this.evaluation === undefined) this.reading', 'this.reading'],
    caughtBy: [['runtime/kernel/slow-sections.test.ts', 'reads one time in all its attempts']],
  },
  {
    name: 'effects-dropped-at-end',
    promise: 'Each effect of a commit is released or lost.',
    file: 'runtime/kernel/committer.ts',
    edit: [
      'if (this.effects.length > 0) this.releaseEffects();',
      'if (this.isEnded()) return;\n    this.releaseEffects();',
    ],
    caughtBy: [
      ['runtime/kernel/slow-sections.test.ts', 'answers its call although the context fails during %s'],
    ],
  },
  {
    name: 'patience-never-grows',
    promise: 'A fair branch gets its turn, however slow its answers are.',
    file: 'runtime/kernel/evaluation/wait-limit.ts',
    edit: ['    return limit;', '    return firstLimitMilliseconds;'],
    caughtBy: [['runtime/kernel/slow-sections.test.ts', 'gets its turn although it needs %s']],
  },
  {
    name: 'patience-with-the-silent',
    promise: 'An answer that never comes delays other branches only once.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: ['this.stalled.set(resource, work);', ''],
    caughtBy: [
      ['runtime/kernel/slow-sections.test.ts', 'delays the others only once if its answer never comes'],
    ],
  },
  {
    name: 'no-rest-after-vain-wait',
    promise: 'Waits in vain take at most half the time.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: ['limits.rest.extend(wait.sinceMilliseconds, now + waited + owed);', ''],
    caughtBy: [
      [
        'runtime/kernel/slow-sections.test.ts',
        'leaves the others half the time if its slow answer is always no',
      ],
    ],
  },
  {
    name: 'ref-local-untested',
    promise: 'A value that cannot be stored fails only its instance.',
    file: 'runtime/kernel/durable-state/keeper.ts',
    edit: ['[...touched, ...fields]', 'fields'],
    caughtBy: [
      [
        'runtime/kernel/slow-sections.test.ts',
        'a value that cannot be stored fails only its instance, also %s',
      ],
    ],
  },
  {
    name: 'lock-waiter-overtaken',
    promise: 'A step that 16 commits in a row have locked out goes before the other waiters.',
    file: 'runtime/kernel/scheduling/lock-turns.ts',
    edit: ['hasOverdueRival = true;', ''],
    caughtBy: [['runtime/kernel/lock-order.test.ts', 'two workers do not overtake %s for ever']],
  },
  {
    name: 'false-branch-awaited-again',
    promise: 'A branch of a fair either is not passed over for ever.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: ['this.refuted.add(way)', 'this.refuted.has(way)'],
    caughtBy: [
      [
        'runtime/kernel/locked-branches.test.ts',
        'a fair branch is reached behind false ones, whose locks are never free together',
      ],
    ],
  },
  {
    name: 'partly-false-branch-not-awaited',
    promise: 'A branch of a fair either is not passed over for ever.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: ['this.refuted.delete(beginning)', 'this.refuted.has(beginning)'],
    caughtBy: [
      ['runtime/kernel/lock-order.test.ts', 'a fair branch keeps its turn if only its first ways are false'],
    ],
  },
  {
    name: 'lockout-kept',
    promise: 'A step that 16 commits in a row have locked out goes before the other waiters.',
    file: 'runtime/kernel/scheduling/lock-turns.ts',
    edit: ["this.lockouts[label]?.delete('');", ''],
    caughtBy: [
      [
        'runtime/kernel/lock-order.test.ts',
        'the waiters keep the order in which the locks wake them, until one is overdue',
      ],
    ],
  },
  {
    name: 'overdue-for-ever-in-front',
    promise: 'A step that 16 commits in a row have locked out goes before the other waiters.',
    file: 'runtime/kernel/scheduling/lock-turns.ts',
    edit: ['this.ticketOfLastTurn = ++lastTicket;', ''],
    caughtBy: [
      [
        'runtime/kernel/lock-order.test.ts',
        'loops with a branch that is always locked out do not stay in front',
      ],
    ],
  },
  {
    name: 'overdue-branch-never-awaited',
    promise: 'Slow commits do not starve a branch.',
    file: 'runtime/kernel/scheduling/lock-turns.ts',
    edit: ['overdue.insists = true;', 'overdue.insists = false;'],
    caughtBy: [['runtime/kernel/locked-branches.test.ts', 'a branch does not starve if %s']],
  },
  {
    name: 'overdue-branch-not-repeated',
    promise: 'Slow commits do not starve a branch.',
    file: 'runtime/kernel/context.ts',
    edit: ['this.chooser.repeatChoices?.();', ''],
    caughtBy: [['runtime/kernel/locked-branches.test.ts', 'a branch does not starve if %s']],
  },
  {
    name: 'branch-waits-for-each-new-rest',
    promise: 'Slow commits do not starve a branch.',
    file: 'runtime/kernel/scheduling/lock-turns.ts',
    edit: ['this.awaitedRests.set(place, awaitedRest);', ''],
    caughtBy: [['runtime/kernel/locked-branches.test.ts', 'a branch does not starve if %s']],
  },
  {
    name: 'branch-skips-all-later-rests',
    promise: 'A process has precedence for at most a quarter of the time.',
    file: 'runtime/kernel/scheduling/lock-turns.ts',
    edit: ['this.awaitedRests.delete(place);', ''],
    caughtBy: [
      ['runtime/kernel/precedence.test.ts', 'a context has precedence for at most a quarter of the time'],
    ],
  },
  {
    name: 'overdue-branch-always-awaited',
    promise: 'An overdue branch holds up the others during one commit in 16.',
    file: 'runtime/kernel/scheduling/lock-turns.ts',
    edit: ['chanceOfInsisting = 1 / 16', 'chanceOfInsisting = 1'],
    caughtBy: [['runtime/kernel/locked-branches.test.ts', 'a loop that %s spends little time on waiting']],
  },
  {
    name: 'nobody-gives-way',
    promise: 'Overlapping slow commits starve no step.',
    file: 'runtime/kernel/scheduling/precedence.ts',
    edit: ['reservations.add(reservation);', ''],
    caughtBy: [['runtime/kernel/precedence.test.ts', 'a step runs between %s that overlap']],
  },
  {
    name: 'precedence-keeps-first-limit',
    promise: 'Overlapping slow commits starve no step.',
    file: 'runtime/kernel/scheduling/precedence.ts',
    edit: ['this.way.timeouts += 1;', ''],
    caughtBy: [
      [
        'runtime/kernel/precedence.test.ts',
        'a step runs although the commit that it awaits always outlasts its first precedence',
      ],
    ],
  },
  {
    name: 'start-without-precedence',
    promise: 'Overlapping slow commits starve no step.',
    file: 'runtime/kernel/context.ts',
    edit: ['if (precedence?.isOver === false) this.meetObstacle(precedence, this.delay);', ''],
    caughtBy: [['runtime/kernel/precedence.test.ts', 'initial values are read between commits that overlap']],
  },
  {
    name: 'precedence-outlasts-false-guard',
    promise: 'The pause ends when the step has had its turn.',
    file: 'runtime/kernel/context.ts',
    edit: ['else this.lockTurns?.sectionGotThrough(this.label);', ''],
    caughtBy: [
      ['runtime/kernel/precedence.test.ts', 'a step whose guard is false lets the loops go on at once'],
    ],
  },
  {
    name: 'precedence-awaits-hung-commit',
    promise: 'A commit that hangs causes only one pause.',
    file: 'runtime/kernel/scheduling/precedence.ts',
    edit: ['late.work === work', 'late === work'],
    caughtBy: [
      [
        'runtime/kernel/precedence.test.ts',
        'a commit that hangs causes one pause, however many steps wait for it',
      ],
    ],
  },
  {
    name: 'precedence-pauses-all-labels',
    promise: 'Only the labels that block a step give way to it.',
    file: 'runtime/kernel/scheduling/reservations.ts',
    edit: ['reservation.label === label', 'true'],
    caughtBy: [['runtime/kernel/precedence.test.ts', 'a loop that gives way still runs its other labels']],
  },
  {
    name: 'precedence-without-rest',
    promise: 'A process has precedence for at most a quarter of the time.',
    file: 'runtime/kernel/scheduling/precedence.ts',
    edit: ['restFactor = 3', 'restFactor = 0'],
    caughtBy: [
      ['runtime/kernel/precedence.test.ts', 'a context has precedence for at most a quarter of the time'],
    ],
  },
  {
    name: 'section-lockout-lost',
    promise: 'Overlapping slow commits starve no step.',
    file: 'runtime/kernel/scheduling/lock-turns.ts',
    edit: ['waysAlong(choices).slice(1)', 'waysAlong(choices)'],
    caughtBy: [
      ['runtime/kernel/precedence.test.ts', 'a step runs although its enabled branch keeps changing'],
    ],
  },
  {
    name: 'giving-way-keeps-variables',
    promise: 'A step that does not commit leaves no trace.',
    file: 'runtime/kernel/committer.ts',
    edit: ['Object.assign(this.frame, this.savedFrame);\n    this.phase', 'this.phase'],
    caughtBy: [['runtime/kernel/precedence.test.ts', 'a step that gives way leaves its variables unchanged']],
  },
  {
    name: 'needed-archetype-paused',
    promise: 'Precedence does not hold up the commit that it waits for.',
    file: 'runtime/kernel/scheduling/precedence.ts',
    edit: ['({ isNested }) => isNested', '() => false'],
    caughtBy: [
      [
        'runtime/kernel/precedence.test.ts',
        'a nested archetype does not pause while the awaited commit needs its answer',
      ],
    ],
  },
  {
    name: 'precedence-never-waits',
    promise: 'A branch of a fair either is not passed over for ever.',
    file: 'runtime/kernel/context.ts',
    edit: ['way.choices.length === 0', 'way.choices.length >= 0'],
    caughtBy: [
      [
        'runtime/kernel/precedence.test.ts',
        'a branch inside a nested archetype runs between commits that overlap',
      ],
    ],
  },
  {
    name: 'keepers-wait-for-each-other',
    promise: 'Two steps with holds never wait for each other.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: ['if (!mayAwaitWithHold(lock)) return delay;', ''],
    caughtBy: [
      [
        'runtime/resources/files/readers.test.ts',
        'two such steps that use two counters in opposite order do not wait for each other',
      ],
    ],
  },
  {
    name: 'turn-never-longer',
    promise: 'A step that has lost two turns gets a longer one.',
    file: 'runtime/resources/replicated/ports.ts',
    edit: ['stretch + extraMilliseconds', 'stretch'],
    caughtBy: [
      [
        'runtime/resources/replicated/slow-steps.test.ts',
        'a step that writes a file for four timeouts gets a longer turn',
      ],
    ],
  },
  {
    name: 'turn-after-one-run',
    promise: 'A turn grows by twice the time of the quicker of two runs.',
    file: 'runtime/resources/replicated/turns.ts',
    edit: ['Math.min(', 'Math.max('],
    caughtBy: [
      ['runtime/resources/replicated/slow-steps.test.ts', 'one slow run does not lengthen the turn'],
    ],
  },
  {
    name: 'long-turn-kept',
    promise: 'A long turn ends early at a false guard.',
    file: 'runtime/resources/replicated/replicated-variable.ts',
    edit: ["this.turn === 'long' &&", 'false &&'],
    caughtBy: [
      [
        'runtime/resources/replicated/slow-steps.test.ts',
        'a long turn ends when the step awaits something else',
      ],
    ],
  },
  {
    name: 'path-keeps-changing',
    promise: 'A step whose path changes faster than a file loads locks what it has used.',
    file: 'runtime/resources/files/awaited-files.ts',
    edit: ['this.vainEvaluations += 1', 'this.vainEvaluations += 0'],
    caughtBy: [
      ['runtime/resources/files/readers.test.ts', 'a step reads a file whose path changes during each load'],
    ],
  },
  {
    name: 'used-load-counts',
    promise: 'Only loads in vain make a step lock what it has used.',
    file: 'runtime/resources/files/file-resource.ts',
    edit: ['AwaitedFiles.noteAnswer(attempt, this);', ''],
    caughtBy: [
      [
        'runtime/resources/files/readers.test.ts',
        'a step that reads many files, one after another, holds up nobody',
      ],
    ],
  },
  {
    name: 'turn-kept-for-other-branch',
    promise: 'A long turn ends early at a false guard.',
    file: 'runtime/kernel/evaluation/efforts.ts',
    edit: ['effort.resource === undefined', 'true'],
    caughtBy: [
      [
        'runtime/resources/replicated/slow-steps.test.ts',
        'a long turn ends at a false guard, although another branch waits for a file',
      ],
    ],
  },
  {
    name: 'each-rival-has-a-ration',
    promise: 'Steps with changing paths together lock a variable for about a quarter of the time.',
    file: 'runtime/kernel/evaluation/hold.ts',
    edit: ['balancedAtMilliseconds.set(resource, balanced);', ''],
    caughtBy: [
      [
        'runtime/resources/files/readers.test.ts',
        'such steps leave the writer about three quarters of the time, whatever their number and their guards',
      ],
    ],
  },
  {
    name: 'rest-during-turn',
    promise: 'A step with a changing path does not rest during its turn at a replicated variable.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: [' || this.isRerun', ''],
    caughtBy: [
      [
        'runtime/resources/replicated/slow-steps.test.ts',
        'a step with a changing path does not rest while the others wait for it',
      ],
    ],
  },
  {
    name: 'rest-makes-no-exception',
    promise: 'A fair branch runs although its loop always reaches it just after a vain wait.',
    file: 'runtime/kernel/evaluation/rest.ts',
    edit: ['return this.attempts === this.exception;', 'return false;'],
    caughtBy: [['runtime/kernel/slow-branches.test.ts', 'a scan of %s does not always pass over the last']],
  },
  {
    name: 'slow-resource-has-no-own-limit',
    promise: 'A fair branch runs although quick answers keep lowering its limit.',
    file: 'runtime/kernel/evaluation/wait-limit.ts',
    edit: ['[...touched, way,', '[way,'],
    caughtBy: [['runtime/kernel/slow-branches.test.ts', 'a scan of %s does not always pass over the last']],
  },
  {
    name: 'hung-commits-add-up',
    promise: 'Commits that hang now and then do not make an instance wait ever longer.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: ['limit.fallIfUnlocked()', 'limit'],
    caughtBy: [
      ['runtime/node/instances/fair-choices.test.ts', 'commits that hang now and then do not add up'],
    ],
  },
  {
    name: 'changing-path-has-no-own-limit',
    promise: 'A fair branch with a changing path runs although quick answers keep lowering its limit.',
    file: 'runtime/kernel/evaluation/wait-limit.ts',
    edit: ['[...touched, way,', '[...touched.slice(-1), way,'],
    caughtBy: [
      ['runtime/kernel/slow-branches.test.ts', 'a scan finds a slow file whose path keeps changing'],
    ],
  },
  {
    name: 'question-has-no-own-limit',
    promise: 'A fair branch runs although other requests to its nested archetype are quick.',
    file: 'runtime/kernel/evaluation/wait-limit.ts',
    edit: ['question === undefined ? []', 'question !== 0.5 ? []'],
    caughtBy: [
      [
        'runtime/kernel/slow-branches.test.ts',
        'a scan finds the one key for which a nested archetype is slow',
      ],
    ],
  },
  {
    name: 'own-limit-never-falls',
    promise: 'An answer that hangs now and then delays the other branches only by the first limit.',
    file: 'runtime/kernel/evaluation/wait-limit.ts',
    edit: ['this.awaited.add(trait)', 'this.awaited.clear()'],
    caughtBy: [
      [
        'runtime/kernel/slow-branches.test.ts',
        'rare answers that hang do not delay the other branch ever longer',
      ],
    ],
  },
  {
    name: 'free-lock-keeps-own-limit',
    promise: 'A commit that hangs now and then delays the other branches only by the first limit.',
    file: 'runtime/kernel/evaluation/wait-limit.ts',
    edit: ['needed);\n      this.forgetFreeLocks();', 'needed);'],
    caughtBy: [
      [
        'runtime/kernel/slow-branches.test.ts',
        'commits that hang now and then do not add up beside a quick file',
      ],
    ],
  },
  {
    name: 'moved-instance-keeps-waits',
    promise: 'The node forgets the waits of an instance that moves.',
    file: 'runtime/node/instances/share.ts',
    edit: ['this.stayManager.forgetAll(isGone);', ''],
    caughtBy: [
      ['runtime/node/instances/fair-choices.test.ts', 'for an instance that has moved away and back'],
    ],
  },
  {
    name: 'ended-instance-keeps-waits',
    promise: 'The node forgets the waits of an instance that ends.',
    file: 'runtime/node/instances/stay-manager.ts',
    edit: ['this.forget(row.id);', ''],
    caughtBy: [['runtime/node/instances/fair-choices.test.ts', 'for an instance that was stopped']],
  },
  {
    name: 'exception-grants-ration',
    promise:
      'Holds lock a variable for about a quarter of the time, even with the exceptions for fair branches.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: [" && hold !== 'rationed') return undefined", ') return undefined'],
    caughtBy: [
      [
        'runtime/kernel/slow-branches.test.ts',
        'the exceptions of many fair loops do not lock their variable much longer',
      ],
    ],
  },
  {
    name: 'exception-shortens-rest',
    promise: 'Waits in vain take at most half the time, even with the exceptions for a fair branch.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: ['now + waited + owed', 'now + waited'],
    caughtBy: [
      [
        'runtime/kernel/slow-branches.test.ts',
        'a busy loop spends at most half its time on a false fair branch',
      ],
    ],
  },
  {
    name: 'long-wait-unwarned',
    promise: 'A node warns if a step waits a second for a fair branch.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: ['longWaitMilliseconds = 1_000', 'longWaitMilliseconds = Infinity'],
    caughtBy: [
      ['runtime/kernel/long-waits.test.ts', 'warns once if a false fair branch delays the other by seconds'],
    ],
  },
  {
    name: 'quick-way-lowers-limit',
    promise: 'A branch of a fair either is not passed over for ever.',
    file: 'runtime/kernel/evaluation/wait-limit.ts',
    edit: ['limit = Math.max(limit, own);', ''],
    caughtBy: [
      [
        'runtime/kernel/slow-branches.test.ts',
        'a quick answer for one branch does not shorten the waits of a slower one',
      ],
    ],
  },
  {
    name: 'hold-ends-at-second-answer',
    promise: 'A branch of a fair either is not passed over for ever.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: ["{ ...delay, hold: 'rationed' }", 'delay'],
    caughtBy: [
      ['runtime/kernel/slow-branches.test.ts', 'a hold for a file goes on while a nested archetype answers'],
    ],
  },
  {
    name: 'false-branch-loads-again',
    promise: 'A branch of a fair either is not passed over for ever.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: ['if (this.refuted.has(', 'if (resource.owner !== undefined && this.refuted.has('],
    caughtBy: [
      [
        'runtime/kernel/slow-branches.test.ts',
        'a false branch with a changing path does not starve a later slow one',
      ],
    ],
  },
  {
    name: 'unanswered-wait-lowers-limit',
    promise: 'A branch of a fair either is not passed over for ever.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: ['wait.hasRunOut || wait.isCutShort', 'wait.hasRunOut'],
    caughtBy: [['runtime/kernel/slow-branches.test.ts', 'no random branch starves, with seed %i']],
  },
  {
    name: 'interrupted-reads-get-no-hold',
    promise: 'A branch of a fair either is not passed over for ever.',
    file: 'runtime/resources/nested/nested-archetype.ts',
    edit: ['vainReadsBeforeHold = 3', 'vainReadsBeforeHold = Infinity'],
    caughtBy: [
      [
        'runtime/kernel/slow-branches.test.ts',
        'a branch gets a hold although the holds of a rival keep interrupting its nested reads',
      ],
    ],
  },
  {
    name: 'free-hold-never-goes-on',
    promise: 'A step that keeps asking a nested archetype in vain is treated like one with a changing path.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: ['mostDroppedHolds = 16', 'mostDroppedHolds = Infinity'],
    caughtBy: [
      [
        'runtime/kernel/slow-branches.test.ts',
        'a branch gets a longer hold if it keeps meeting a lock after its nested read',
      ],
    ],
  },
  {
    name: 'free-hold-always-goes-on',
    promise: 'At first, a nested read holds its variables only until the answer comes.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: ['mostDroppedHolds = 16', 'mostDroppedHolds = 0'],
    caughtBy: [
      [
        'runtime/kernel/slow-branches.test.ts',
        'a nested read does not hold its variable during the load of a fixed file',
      ],
    ],
  },
  {
    name: 'nested-deadlock-grows',
    promise: 'A hold that may be in a deadlock stops doubling its limit.',
    file: 'runtime/kernel/evaluation/hold.ts',
    edit: ['blocksNested = true', 'blocksNested = false'],
    caughtBy: [
      [
        'runtime/kernel/holds.test.ts',
        'stays short if the owner of the awaited lock needs the held variable for a nested answer',
      ],
    ],
  },
  {
    name: 'host-deadlock-grows',
    promise: 'A hold that may be in a deadlock stops doubling its limit.',
    file: 'runtime/kernel/evaluation/hold.ts',
    edit: ['5_000', 'Infinity'],
    caughtBy: [
      ['runtime/kernel/holds.test.ts', 'stops growing if a commit of the host needs the held variable'],
    ],
  },
  {
    name: 'path-lost-at-lock',
    promise: 'The wait of a step with a changing path includes a later lock.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: ['wait.heldFor.set(resource, delay)', 'wait.heldFor.clear()'],
    caughtBy: [
      [
        'runtime/resources/files/readers.test.ts',
        'such a step keeps its path while it waits for a busy lock',
      ],
    ],
  },
  {
    name: 'vetoes-add-up',
    promise: 'A fair either starves none of its branches.',
    file: 'runtime/kernel/committer.ts',
    edit: ['if (!agreed) this.noteVetoOfDecider();', ''],
    caughtBy: [
      [
        'runtime/kernel/decider-vetoes.test.ts',
        'a branch lasts for the three decisions that a long turn needs',
      ],
    ],
  },
  {
    name: 'replica-keeps-no-value',
    promise: 'Nodes take turns at a replicated variable.',
    file: 'runtime/resources/replicated/replicated-variable.ts',
    edit: ['this.kept = kept;', 'this.kept = undefined;'],
    caughtBy: [
      [
        'runtime/resources/replicated/slow-steps.test.ts',
        'a replica keeps its turn while the vetoed step waits for a slow read',
      ],
    ],
  },
  {
    name: 'late-lock-not-reserved',
    promise: 'Precedence does not hold up the commit that it waits for.',
    file: 'runtime/kernel/scheduling/precedence.ts',
    edit: ['this.reserve(resource, earlier);', ''],
    caughtBy: [
      [
        'runtime/kernel/precedence.test.ts',
        'the pauses do not grow if one commit needs the steps of the other loop',
      ],
    ],
  },
  {
    name: 'late-lock-forgotten',
    promise: 'The next precedence waits for the slowest commit before other loops pause.',
    file: 'runtime/kernel/committer.ts',
    edit: ['precedence.lateLock() ?? ', ''],
    caughtBy: [
      ['runtime/kernel/precedence.test.ts', 'a quick loop does not pause for the whole of a long commit'],
    ],
  },
  {
    name: 'stale-load-kept',
    promise: 'A section reads the last committed content of a file.',
    file: 'runtime/resources/files/file-resource.ts',
    edit: ['this.isLoadStale = true;', ''],
    caughtBy: [['runtime/kernel/slow-sections.test.ts', 'gets nothing from a load during which %s']],
  },
];
