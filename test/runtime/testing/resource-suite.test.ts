import { describe, expect, it } from 'vitest';
import { LocalSharedVariable, makeTuple, OutputChannel } from '../../../runtime/index.ts';
import type { Attempt, Resource, Value } from '../../../runtime/index.ts';
import { Harness, resourceSuite } from '../../../runtime/testing/index.ts';
import type { ResourceCapabilities, Subject, SubjectFactory } from '../../../runtime/testing/index.ts';

const variable = { reads: 'value', writes: 'updates', indexable: true, afterClose: 'unaffected' } as const;
const output = { reads: 'none', writes: 'sends', indexable: false, afterClose: 'error' } as const;

function subjectOf(resource: Resource): Subject {
  return { resource, harness: new Harness(), samples: [makeTuple(1), makeTuple(2)], validIndex: 1 };
}

/** Runs the suite without a framework and returns the names of the failing tests. */
async function failures(capabilities: ResourceCapabilities, factory: SubjectFactory): Promise<string[]> {
  const tests = new Map<string, () => Promise<void>>();
  resourceSuite((name, body) => tests.set(name, body), 'it', capabilities, factory);
  const failed: string[] = [];
  for (const [name, body] of tests) await body().catch(() => failed.push(name));
  return failed;
}

class NoRollback extends LocalSharedVariable {
  override abort(): void {}
}

class NoWakeUp extends LocalSharedVariable {
  override wake(): void {}
}

class NoLock extends LocalSharedVariable {
  override read(attempt: Attempt): Value {
    attempt.touch(this);
    return this.current;
  }
}

describe('the resource suite', () => {
  it('accepts a correct variable', async () => {
    expect(await failures(variable, () => subjectOf(new LocalSharedVariable(0)))).toEqual([]);
  });

  it.each([
    ['does not roll back', NoRollback, 'it discards the writes of an aborted section'],
    ['never wakes', NoWakeUp, 'it wakes a parked section once when another commits a change, and not before'],
    ['ignores the lock', NoLock, 'it blocks other readers during a commit, then wakes them'],
  ])('catches a variable that %s', async (_defect, Defective, test) => {
    expect(await failures(variable, () => subjectOf(new Defective(0)))).toContain(test);
  });

  it('catches an output that reorders tuples of the same length', async () => {
    const failed = await failures(output, () => {
      const sent: Value[] = [];
      return {
        ...subjectOf(new OutputChannel({ consumer: (value) => sent.unshift(value) })),
        delivered: () => sent,
      };
    });
    expect(failed).toEqual(['it sends committed values in order']);
  });

  it('catches an output that does not wait for the sync', async () => {
    const failed = await failures(output, () => {
      const sent: Value[] = [];
      const channel = new OutputChannel({ consumer: (value) => sent.push(value) });
      const commit = channel.commit.bind(channel);
      channel.commit = () => commit({ durable: () => undefined, release: (effect) => effect() });
      return { ...subjectOf(channel), delivered: () => sent };
    });
    expect(failed).toEqual(['it holds its output until earlier durable changes are synced']);
  });

  it('disposes of every subject, even if close rejects', async () => {
    let live = 0;
    const failed = await failures(variable, () => {
      const resource = new LocalSharedVariable(0);
      resource.close = () => Promise.reject(new Error('stuck'));
      live += 1;
      return { ...subjectOf(resource), dispose: () => void (live -= 1) };
    });
    expect(failed).toContain('it can be closed twice');
    expect(live).toBe(0);
  });
});
