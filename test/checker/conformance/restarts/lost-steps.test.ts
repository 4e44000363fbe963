import { describe, expect, it } from 'vitest';
import { conformanceText, validateRun } from '../../../../checker/index.ts';
import { specOf } from '../mail.ts';
import type { Recorded } from '../recordings.ts';
import { end, recordings } from '../recordings.ts';

/** A backup stores a version and acknowledges it. The primary counts on each acknowledgement that it gets. */
const textWith = (mailbox: string): string => `---- MODULE acks ----
EXTENDS Naturals, Resources
(* --mpcal acks {
  archetype ABackup(ref net[_], ref disk, ref screen) {
    save: while (TRUE) {
      with (version = disk + 1) { disk := version; either { net[0] := version; } or { screen := version; } }
    }
  }
  archetype APrimary(ref net[_]) variables acked = 0; { count: while (TRUE) { acked := net[self]; } }
  variables network = NewMailboxes({0}), stored = 0, shown = <<>>;
  process (Primary = 0) == instance APrimary(ref network[_]) mapping network[_] via ${mailbox};
  process (Backup = 1) == instance ABackup(ref network[_], ref stored, ref shown)
    mapping network[_] via ${mailbox} mapping stored via Persistent mapping shown via OutputChannel;
} *)
AckedIsStored == acked <= stored
SentIsStored == \\A version \\in Unread(network[0]) : version <= stored
NeverTwo == stored # 2
AllShown == Len(shown) = stored
Paired == [][stored' > stored => Len(shown') > Len(shown)]_stored
OnlySecond == \\A i \\in DOMAIN shown : shown[i] = 2
====`;

const save = (version: number): string =>
  `save -> save: read disk = ${version - 1}; write disk = ${version}; write net[0] = ${version} | held`;
const count = (version: number): string => `count -> count: receive net[0] = ${version}`;
const backup = (life: string, ...lines: Recorded['lines']): Recorded => ({ of: `ABackup(1)@${life}`, lines });
const primary = (...lines: Recorded['lines']): Recorded => ({ of: 'APrimary(0)@p', lines: [...lines, end] });
const fullDisk = { stopped: 'failure', message: 'DurabilityError: the storage failed' };

describe.each(['RelaxedMailbox', 'TcpMailbox'])('a crash that loses a step, with %s', (mailbox) => {
  const specs = {
    AckedIsStored: specOf('acks', textWith(mailbox), 'INVARIANT AckedIsStored'),
    SentIsStored: specOf('acks', textWith(mailbox), 'INVARIANT SentIsStored'),
    NeverTwo: specOf('acks', textWith(mailbox), 'INVARIANT NeverTwo'),
  };
  const verdict = (invariant: keyof typeof specs, contexts: readonly Recorded[]): string => {
    const report = validateRun(specs[invariant], recordings(contexts), { strict: true });
    return report.result === 'conforms' ? report.result : conformanceText(report);
  };
  const resent = backup('b', save(1), { released: 1 }, end);

  it('does not deliver its message in place of an equal one without a clock', () => {
    expect(verdict('AckedIsStored', [backup('a', save(1), fullDisk), primary(count(1)), resent])).toBe(
      'conforms',
    );
  });

  it('does not leave its message in the mailbox', () => {
    const taken = primary(`${count(1)} | ABackup(1)@b:1`);
    expect(verdict('SentIsStored', [backup('a', save(1)), resent, taken])).toBe('conforms');
  });

  it('is judged likewise when it happens twice', () => {
    const lives = [backup('a', save(1)), backup('b', save(1), { released: 1 }, save(2))];
    const last = backup('c', save(2), { released: 1 }, end);
    expect(verdict('AckedIsStored', [primary(count(1), count(2)), ...lives, last])).toBe('conforms');
  });

  it('is rejected if only the lost step can have sent a message that arrived', () => {
    const shows = 'save -> save: read disk = 0; write disk = 1; write screen = 1 | held';
    expect(verdict('AckedIsStored', [backup('a', save(1)), primary(count(1)), backup('b', shows)])).toContain(
      'violates the invariant AckedIsStored',
    );
  });

  it('is rejected if the message of the step had left', () => {
    expect(
      verdict('AckedIsStored', [backup('a', save(1), { released: 1 }), primary(count(1)), resent]),
    ).toContain('has no behaviour');
  });

  it('hides no violation, in the lost step or after the restart', () => {
    const inLost = [backup('a', save(1), { released: 1 }, save(2)), backup('b', save(2))];
    expect(verdict('NeverTwo', inLost)).toContain('ABackup(1)@a.log:4: the run violates');
    expect(verdict('NeverTwo', [backup('a', save(1)), backup('b', save(1), save(2))])).toContain(
      'ABackup(1)@b.log:3: the run violates',
    );
  });

  it('is not assumed if the crash has only cut off the note that a message left', () => {
    expect(verdict('AckedIsStored', [backup('a', save(1)), primary(count(1)), backup('b', save(2))])).toBe(
      'conforms',
    );
  });
});

describe('the output of a step that a crash has kept', () => {
  const shows = (version: number): string =>
    `save -> save: read disk = ${version - 1}; write disk = ${version}; write screen = ${version} | held`;
  const next = backup('b', shows(2), { released: 1 }, end);
  const judge = (invariants: string): ((...lives: Recorded[]) => string) => {
    const spec = specOf('acks', textWith('TcpMailbox'), `INVARIANTS ${invariants}`);
    return (...lives) => conformanceText(validateRun(spec, recordings(lives), { strict: true }));
  };
  const allShown = judge('AllShown');
  const onlySecond = judge('OnlySecond');

  it('counts as lost unless it has left', () => {
    for (const ending of [[], [fullDisk]])
      expect(allShown(backup('a', shows(1), ...ending), next)).toContain(
        '@b.log:1: the run violates the invariant AllShown',
      );
    expect(allShown(backup('a', shows(1), { released: 1 }), next)).toContain('satisfies AllShown');
    expect(onlySecond(backup('a', shows(1)), next)).toMatch(
      /Counted as lost: .* of 1 step.*satisfies OnlySecond/s,
    );
  });

  it('may be missing until the restart, which can undo the step', () => {
    expect(allShown(backup('a', shows(1)), backup('b', shows(1), end))).toContain('satisfies AllShown');
    expect(allShown(backup('a', shows(1)))).toContain('Not judged: AllShown');
  });

  it.each<[string, Recorded['lines'], boolean]>([
    ['is queued for the host', [{ queued: [1, 2] }], true],
    ['is queued when its archetype ends', [{ queued: [1, 2] }, end], true],
    ['was queued and taken', [{ queued: [1, 2] }, { taken: [1, 2] }], false],
    ['is queued when the log reaches its limit', [{ queued: [1, 2] }, { stopped: 'limit' }], false],
  ])('that is released and %s is lost only if the log shows that', (_, lines, isLost) => {
    const text = onlySecond(backup('a', shows(1), { released: 1 }, ...lines), next);
    expect(text.includes('violates the invariant OnlySecond')).toBe(!isLost);
  });

  it('is not lost in the queue while its node may still run', () => {
    expect(allShown(backup('a', shows(1), { released: 1 }, { queued: [1, 2] }))).toContain(
      'satisfies AllShown',
    );
  });

  it('is not lost if the log ends for another reason than a crash or its disk', () => {
    const failure = { stopped: 'failure', message: 'The host has thrown.' };
    for (const ending of [end, failure])
      expect(allShown(backup('a', shows(1), ending))).toContain('satisfies AllShown');
  });

  it('is not noted as arrived if it counts as lost', () => {
    const spec = specOf('acks', textWith('TcpMailbox'));
    const notesOn = (...contexts: Recorded[]): string[] =>
      validateRun(spec, recordings(contexts)).notes.filter((note) => note.includes('the outputs'));
    expect(notesOn(backup('a', shows(1)), next)).toEqual([
      expect.stringMatching(/^Counted as lost: .* 1 step/),
    ]);
  });

  it('excuses no property of the step itself', () => {
    expect(judge('NeverTwo PROPERTY Paired')(backup('a', shows(1)))).toContain(
      'violates the property Paired',
    );
  });

  it('excuses no invariant on other variables', () => {
    expect(judge('AllShown NeverTwo')(backup('a', shows(1), shows(2)))).toContain(
      'violates the invariant NeverTwo',
    );
  });
});

describe('an output that follows the lost step of another process of its node', () => {
  const spec = specOf(
    'tally',
    `---- MODULE tally ----
EXTENDS Naturals, Resources
(* --mpcal tally {
  archetype ASaver(ref disk, ref level, ref mark) {
    save: while (TRUE) {
      disk := disk + 1;
      either { await level >= 0; } or { level := 1; } or { mark := 1; await level >= 0; }
    }
  }
  archetype ARelay(ref level, ref mark) { relay: mark := level; }
  archetype AShow(ref level, ref mark, ref screen) { show: either { screen := level; } or { screen := mark; } }
  variables stored = 0, level = 0, mark = 0, shown = <<>>;
  process (Saver = 1) == instance ASaver(ref stored, ref level, ref mark) mapping stored via Persistent;
  process (Relay = 2) == instance ARelay(ref level, ref mark);
  process (Show = 3) == instance AShow(ref level, ref mark, ref shown) mapping shown via OutputChannel;
} *)
====`,
  );
  const saves = (life: string, more: string): Recorded => ({
    of: `ASaver(1)@${life}`,
    header: { stored: ['ASaver.disk'] },
    lines: [`save -> save: read disk = 0; write disk = 1; ${more} | held`],
  });
  const shows = (read: string, value: number, cause: string): Recorded => ({
    of: 'AShow(3)@a',
    lines: [`show -> Done: read ${read} = ${value}; write screen = ${value} | ${cause}@a:1`],
  });
  const resultOf = (...firstLife: Recorded[]): string =>
    validateRun(spec, recordings([...firstLife, saves('b', 'write level = 1')]), { restarts: {} }).result;

  it.each(['read level = 0', 'write mark = 1; read level = 0'])(
    'is right if that step has only read their common variable: %s',
    (accesses) => {
      expect(resultOf(saves('a', accesses), shows('level', 0, 'ASaver(1)'))).toBe('conforms');
    },
  );

  it.each([
    ['LocalSharedVariable', 'conforms'],
    ['NestedArchetype', 'differs'],
  ])('is judged by that step if an aborted attempt hides its use of a %s', (kind, result) => {
    const { of, header, lines } = saves('a', 'write level = 1');
    const resources = { disk: [{ kind: 'Persistent' }], level: [{ kind }] };
    const clock = { [of]: 2 };
    const aborted = {
      label: 'ASaver.save',
      choices: [],
      accesses: [],
      next: null,
      unconfirmed: true,
      clock,
      end: 2,
    };
    const saver = { of, header: { ...header, resources }, lines: [...lines, aborted] };
    const show = {
      of: 'AShow(3)@a',
      lines: ['show -> Done: read mark = 0; write screen = 0 | ASaver(1)@a:2'],
    };
    expect(resultOf(saver, show)).toBe(result);
  });

  it('is wrong if that step has written it', () => {
    expect(resultOf(saves('a', 'write level = 1'), shows('level', 1, 'ASaver(1)'))).toBe('differs');
  });

  it('is wrong if a third process has passed the written value on', () => {
    const relay = {
      of: 'ARelay(2)@a',
      lines: ['relay -> Done: read level = 1; write mark = 1 | ASaver(1)@a:1'],
    };
    expect(resultOf(saves('a', 'write level = 1'), relay, shows('mark', 1, 'ARelay(2)'))).toBe('differs');
  });
});
