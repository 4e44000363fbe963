import { describe, expect, it } from 'vitest';
import type { Profile } from '../../checker/index.ts';
import { counterConfig, counterSpec, folderWith, jsonOf } from './check-spec.ts';

async function profiled(
  ...args: readonly string[]
): Promise<{ readonly report: Readonly<Record<string, unknown>> } & Profile> {
  const folder = folderWith({
    'Counter.tla': counterSpec,
    'Counter.cfg': counterConfig.replace('PROPERTY Full', ''),
  });
  const { report } = await jsonOf(folder, 'check', 'Counter.tla', '--profile', ...args);
  const profile = report['profile'] as Profile;
  expect([...profile.spec, ...profile.checker].reduce((sum, { share }) => sum + share, 0)).toBeCloseTo(1, 3);
  return { report, ...profile };
}

describe('check --profile', () => {
  it('shows the evaluation that outlasted the time limit', async () => {
    const endless = '\\A a \\in 1..99999 : \\A b \\in 1..99999 : \\A c \\in 1..99999 : a + b + c > x';
    const { report, spec } = await profiled('--inv', endless, '--time-limit', '3s');
    expect(report['message']).toContain('abandoned');
    expect(spec[0]).toMatchObject({ kind: 'invariant', calls: 1 });
  });

  it('counts the calls of all workers', async () => {
    const costly = '\\A a \\in 1..2000 : a + x + old[1] + old[2] > 0';
    const { report, spec } = await profiled('--const', 'Max=100', '--inv', costly, '--workers', '2');
    const labels = spec.filter(({ kind }) => kind === 'label');
    expect(report['workers']).toBe(2);
    expect(labels.reduce((sum, { calls }) => sum + calls, 0)).toBe(2 * Number(report['distinct']));
  });

  it('has rows for crashes and checkpoints', async () => {
    const folder = folderWith({
      'Nodes.tla': `---- MODULE Nodes ----
EXTENDS Naturals
(* --mpcal Nodes {
  archetype A() variables n = 0; { loop: while (TRUE) { n := (n + 1) % 30; } }
  process (P \\in 1..3) == instance A();
} *)
====`,
    });
    const saving = ['--checkpoint', 'saved', '--checkpoint-every', '0.01s'];
    const { report } = await jsonOf(folder, 'check', 'Nodes.tla', '--profile', '--restarts', '1', ...saving);
    const names = (report['profile'] as Profile).checker.map(({ name }) => name);
    expect(names).toEqual(expect.arrayContaining(['crashes', 'checkpoints']));
  });
});
