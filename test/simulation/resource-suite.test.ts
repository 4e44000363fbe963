import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import * as rt from '../../runtime/index.ts';
import { Harness, resourceSuite } from '../../simulation/index.ts';
import type { ResourceModel } from '../../simulation/index.ts';
import { answers, files, outputs } from './resource-models.ts';

const spec = fileURLToPath(new URL('own_macros.tla', import.meta.url));

function testsOf(model: ResourceModel): ReadonlyMap<string, () => Promise<void>> {
  const tests = new Map<string, () => Promise<void>>();
  const capabilities = {
    reads: 'value',
    writes: 'updates',
    indexable: false,
    afterClose: 'unaffected',
  } as const;
  const subject = () => ({
    resource: rt.newLocalSharedVariable(0),
    harness: new Harness(),
    samples: [1, 2] as const,
  });
  resourceSuite((name, body) => tests.set(name, body), 'it', capabilities, subject, model);
  return tests;
}

function crashed(model: ResourceModel): Promise<void> {
  const name = `it does what ${model.macro} allows: alone, in a crash of a durable archetype`;
  return (testsOf(model).get(name) as () => Promise<void>)();
}

describe('resourceSuite with a model', () => {
  it('adds a test for each place, kind of program and kind of restart', () => {
    const names = [...testsOf(outputs).keys()];
    expect(names).toContain('it can be closed twice');
    expect(names.filter((name) => name.includes('OutputChannel'))).toHaveLength(15);
  });

  it.each([outputs, answers, files])('finds no difference between $macro and its resource', crashed);

  it('takes a macro from a spec, with the definitions and constants that it needs', async () => {
    await crashed({ ...outputs, spec, macro: 'Careful', constants: ['Limit = 9'] });
  });

  it('fails for a macro that loses no output', async () => {
    await expect(crashed({ ...outputs, spec, macro: 'Hopeful' })).rejects.toThrow(
      /Node 1 crashes between the sync of batch 1 and the release[^]*outside: <<2, 3, 4>>[^]*Hopeful_Unsent/,
    );
  });

  it('fails for a macro that loses no answer', async () => {
    const own = {
      spec,
      macro: 'Answering',
      initial: '[next |-> 1, answered |-> {}]',
      outside: 'resource.answered',
    };
    await expect(crashed({ ...answers, ...own })).rejects.toThrow(
      /waits at step2 after <<<<1, "a">>>>; outside: \{\}/,
    );
  });

  it('fails for a resource that stores its writes apart from their section', async () => {
    const setUp = () => {
      let stored: rt.Value = 0;
      class Late extends rt.VariableResource {
        protected override load = () => stored;
        protected override store = (value: rt.Value, scope: rt.CommitScope) =>
          scope.release(() => (stored = value));
      }
      return { open: () => new Late(), outside: () => stored };
    };
    const model = { macro: 'Persistent', initial: '0', steps: ['resource := 1'], outside: 'resource', setUp };
    await expect(crashed(model)).rejects.toThrow(
      /between the sync[^]*is done after <<<<1, TRUE>>>>; outside: 0/,
    );
  });

  it('fails if the resource does, and names the boundary', async () => {
    const setUp = () => {
      let lives = 0;
      return { open: () => ((lives += 1) === 1 ? rt.newDummy(0) : rt.newPlaceholder('x')) };
    };
    await expect(crashed({ macro: 'Dummy', initial: '0', steps: ['resource := 1'], setUp })).rejects.toThrow(
      /Node 1 crashes before step1, and the run fails\. node1 failed/,
    );
  });

  it('reports a mistake in the steps with its place', async () => {
    await expect(crashed({ ...outputs, steps: ['resource := missing'] })).rejects.toThrow(
      /missing[^]*resource := missing/,
    );
    await expect(crashed({ ...outputs, steps: ['result := resource'] })).rejects.toThrow('cannot be read');
  });

  it.each([
    [{ step: [] }, 'step is not a field of the model of a resource'],
    [{ steps: ['skip'] }, 'statements that use the resource'],
    [{ outside: undefined }, 'must both have outside'],
  ])('refuses a model with %j', (change, message) => {
    expect(() => testsOf({ ...outputs, ...change } as ResourceModel)).toThrow(message);
  });
});
