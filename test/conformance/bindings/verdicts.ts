import type { BindingFault } from './faults.ts';
import type { SystemName } from './scenarios.ts';
import { checks } from './trial.ts';
import type { Check } from './trial.ts';

/** A check that must catch the fault, or a sentence that says why none does. */
type Expectation = Check | `${string}.`;

const expectations: Readonly<Record<SystemName, Readonly<Record<string, Expectation>>>> = {
  tickets: {
    '`durable` is left out': 'invariant',
    'each start uses a new directory': 'validation',
    'the storage confirms a write before the sync': 'validation',
    'the timer never expires': 'strict node',
    'a write does not restart the timer': 'step limit',
    'a relaxed mailbox repeats messages': 'validation',
    'messages leave before the sync': 'strict node',
    'an old build sells a second seat to a customer who asks again': 'stale code',
    'the host passes more seats than the model has': 'validation',
  },
  jobqueue: {
    '`durable` is left out': 'invariant',
    'a crash loses the synced writes of the last second': 'validation',
    'a crash can leave half a batch': 'It does no harm here: the state of this broker fits into one record.',
    'the storage hides failed writes': 'validation',
    'the storage ignores deletions': 'It only wastes space: recovery skips the old records.',
    'the timeout is given in seconds, so it is 1,000 times too short': 'step limit',
    'the clock counts from the start of the process': 'validation',
    'the clock is set back by 100 ms twice a second': 'validation',
    'the clock counts seconds': 'progress',
    'the clock keeps its first reading': 'progress',
    'a relaxed mailbox reorders messages': 'validation',
    'all jobs go to the first worker': 'validation',
    'long payloads are cut off on the way': 'validation',
    'answers leave before the sync': 'assertion',
    'concurrent callers all get the answer of the first': 'assertion',
    'calls are dropped without an answer': 'progress',
    'a call is read again after its answer': 'validation',
    'a failure is reported as a success': 'assertion',
    'a failure is never reported': 'progress',
    'each call runs twice': 'assertion',
    'a read gives the previous result instead of waiting': 'assertion',
    'an old build leaves a job in the queue after a late report': 'stale code',
  },
  locksvc: {
    'a TCP mailbox repeats messages': 'validation',
    'a TCP mailbox drops messages': 'progress',
    'the mailboxes are relaxed, but the spec needs reliable ones': 'progress',
    'the addresses of two clients are swapped': 'validation',
  },
  dqueue: {
    'a TCP mailbox repeats messages': 'validation',
    'a TCP mailbox drops messages': 'validation',
    'a TCP mailbox reorders messages': 'validation',
    'the buffers are larger than in the spec': 'validation',
    'an input skips its first item': 'validation',
    'an output drops items': 'progress',
  },
  raftkvs: {
    'the storage confirms a write before the sync': 'validation',
    'a crash can leave half a batch':
      'A crash must fall inside one of the few batches with several records. These seeds show no harm.',
    '`votedFor` is not persistent': 'validation',
    '`currentTerm` is not persistent': 'validation',
    'heartbeats do not restart the election timer': 'step limit',
    'the detector suspects everyone': 'assertion',
    'the detector suspects nobody':
      'It does no harm here: an idle client notices a silent server by other means.',
    'the detector says TRUE for a live server': 'assertion',
  },
};

export function expectationOf([system, defect]: BindingFault): Expectation {
  const expectation = expectations[system][defect];
  if (expectation === undefined) throw new Error(`${system}, ${defect}: add a verdict to verdicts.ts`);
  return expectation;
}

export function isCheck(expectation: Expectation): expectation is Check {
  return Object.hasOwn(checks, expectation);
}
