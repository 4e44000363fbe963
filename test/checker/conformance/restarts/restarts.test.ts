import { beforeAll, describe, expect, it } from 'vitest';
import { validateRun } from '../../../../checker/index.ts';
import type { ConformanceReport, Log, RestartRules } from '../../../../checker/index.ts';
import {
  Scheduler,
  ensureArchetypeRefParam,
  newChannel,
  newLocalSharedVariable,
  newMPCalContext,
  nodeEnvironment,
  withScheduler,
} from '../../../../runtime/index.ts';
import type { MPCalArchetype, Resource } from '../../../../runtime/index.ts';
import { recorded } from '../../../conformance/recording.ts';
import { loadCompiled } from '../../../specs/compiled-spec.ts';
import { settle } from '../../../waiting.ts';
import { specOf } from '../mail.ts';

/** The counter stores 1, announces it, and stores 2. It also passes references to a procedure. */
const text = `---- MODULE counter ----
EXTENDS Naturals, Sequences
(* --mpcal counter {
  procedure bump(ref n) { add: n := n + 1; return; }
  mapping macro Fifo {
    read { await $variable # <<>>; with (m = Head($variable)) { $variable := Tail($variable); yield m; } }
    write { yield Append($variable, $value); }
  }
  archetype ACounter(ref disk, ref cache, ref out) variables own = 0; {
    first: call bump(ref disk);
    local: call bump(ref own);
    announce: out := cache + own;
    second: call bump(ref disk);
  }
  archetype AListener(ref out) { listen: await out > 0; }
  variables stored = 0, cached = 0, wire = <<>>;
  process (C = "c") == instance ACounter(ref stored, ref cached, ref wire) mapping wire via Fifo;
  process (L = "l") == instance AListener(ref wire) mapping wire via Fifo;
} *)
====`;

let module: Readonly<Record<'ACounter' | 'AListener', MPCalArchetype>>;
beforeAll(async () => {
  module = (await loadCompiled('counter', text)) as typeof module;
});

function restartedWith(disk: number, cache = disk): Promise<readonly Log[]> {
  const run = (self: string, archetype: MPCalArchetype, resources: Record<string, Resource>): Promise<void> =>
    newMPCalContext(
      self,
      archetype,
      withScheduler(new Scheduler(nodeEnvironment())),
      ...Object.entries(resources).map(([name, resource]) => ensureArchetypeRefParam(name, resource)),
    ).run();
  return recorded(async () => {
    const out = newChannel(4);
    await run('c', module.ACounter, {
      disk: newLocalSharedVariable(0),
      cache: newLocalSharedVariable(0),
      out,
    });
    await run('l', module.AListener, { out });
    await run('c', module.ACounter, {
      disk: newLocalSharedVariable(disk),
      cache: newLocalSharedVariable(cache),
      out,
    });
  });
}

it('a program that waits although its spec is enabled is rejected', async () => {
  const logs = await recorded(async () => {
    const context = newMPCalContext(
      'l',
      module.AListener,
      ensureArchetypeRefParam('out', newLocalSharedVariable(0)),
    );
    const ended = context.run();
    await settle();
    await Promise.all([context.stop(), ended]);
  });
  const validated = (spec: string): ConformanceReport =>
    validateRun(specOf('counter', spec), logs, { inputs: ['wire'] });
  expect(validated(text).result).toBe('conforms');
  expect(validateRun(specOf('counter', text), logs, { inputs: ['wire', 'stored'] }).notes).toContain(
    'No event reads these inputs, so naming them had no effect: stored.',
  );
  expect(validated(text.replace('out > 0', 'out >= 0')).differences[0]?.reasons[0]?.message).toContain(
    'enabled in the spec',
  );
});

describe('a restarted process', () => {
  const spec = specOf('counter', text);
  const rules: RestartRules = { durable: ['stored'], recovery: '[cached |-> stored]' };

  it.each([
    ['may keep all its writes', 2, 2, 'conforms'],
    ['must not lose a write after an orderly end', 1, 1, 'differs'],
    ['must recover its cache from its disk', 2, 1, 'differs'],
  ])('a restarted process %s', async (_name, disk, cache, result) => {
    expect(validateRun(spec, await restartedWith(disk, cache), { restarts: rules }).result).toBe(result);
  });

  it.each([
    ['may lose a write that no other node observed', 1, 'conforms'],
    ['must not lose a write that another node observed', 0, 'differs'],
  ])('a killed process %s', async (_name, disk, result) => {
    const logs = (await restartedWith(disk)).map((log) => ({ ...log, stops: [] }));
    expect(validateRun(spec, logs, { restarts: rules }).result).toBe(result);
  });

  it('rollback allows any write to be lost', async () => {
    expect(validateRun(spec, await restartedWith(0), { restarts: { ...rules, rollback: true } }).result).toBe(
      'conforms',
    );
  });

  it.each([
    [
      '[cashed |-> stored]',
      'restarts.recovery: The spec has no global variable cashed. Did you mean cached?',
    ],
    ['stored', 'restarts.recovery: The value must be a record'],
    ['[cached |-> ', 'restarts.recovery: '],
  ])('the recovery %s is refused', async (recovery, message) => {
    const logs = await restartedWith(2);
    expect(() => validateRun(spec, logs, { restarts: { ...rules, recovery } })).toThrow(message);
  });

  it('a restart without restart rules is an error', async () => {
    const logs = await restartedWith(2);
    expect(() => validateRun(spec, logs)).toThrow('ACounter("c") starts a second time');
  });
});
