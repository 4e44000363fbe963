import { afterEach, describe, expect, it, vi } from 'vitest';
import { messageListener } from '../../../cli/commands/check/tlc/messages.ts';
import { progressIn, readTlcOutput } from '../../../cli/commands/check/tlc/output.ts';
import { oneIn } from '../../bulk.ts';
import { folderWithRecording, recording, versions } from './fake-java.ts';
import { expectAgreement, scenarios } from './scenarios.ts';

afterEach(() => {
  vi.unstubAllEnvs();
});

describe.each(versions)('the recorded output of TLC %s gives the report of our engine', (version) => {
  const supported = Object.entries(scenarios).filter(
    ([, { needsNewTlc }]) => version === '2026' || !needsNewTlc,
  );

  it.each(oneIn(2, supported, versions.indexOf(version)))('%s', async (name, scenario) => {
    await expectAgreement(scenario, folderWithRecording(scenario.files, recording(name, version)), []);
  });

  it.each(
    oneIn(
      4,
      supported.filter(([, { isDistributed }]) => isDistributed),
    ),
  )('distributed: %s', async (name, scenario) => {
    const folder = folderWithRecording(scenario.files, recording(`distributed-${name}`, version));
    await expectAgreement(scenario, folder, ['--tlc-distributed', '1']);
  });
});

describe('the output of TLC', () => {
  const output = recording('distributed-lost-worker');

  it('has no verdict if TLC was stopped in mid-message, but has its last figures', () => {
    const stopped = readTlcOutput(output.slice(0, output.indexOf('No error has been found')));
    const last = progressIn(
      output
        .slice(0, output.indexOf('No error'))
        .match(/^Progress.*/gm)
        ?.at(-1) ?? '',
    );
    expect(last.distinct).toBeGreaterThan(1000);
    expect(stopped).toMatchObject({ result: undefined, distinct: last.distinct, depth: last.depth });
  });

  it.each([1, 7, 4096])('is followed as it arrives in pieces of %i characters', (length) => {
    const heard: string[] = [];
    const listen = messageListener((code, text) => void (code >= 9000 && heard.push(`${code} ${text}`)));
    for (let start = 0; start < output.length; start += length) listen(output.slice(start, start + length));
    expect(heard).toEqual(['9000 127.0.0.1', '9000 127.0.0.1', expect.stringMatching(/^9001 127.0.0.1: /)]);
  });
});
