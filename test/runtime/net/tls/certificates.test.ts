import { appendFileSync, copyFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { nodeEnvironment } from '../../../../runtime/kernel/node-environment.ts';
import { newTlsTransport } from '../../../../runtime/net/index.ts';
import type { TlsOptions } from '../../../../runtime/net/index.ts';
import { dayMilliseconds } from '../../../certificates.ts';
import type { Authority, CertificateFiles, CertificateOptions } from '../../../certificates.ts';
import { deliver, eventually, newAuthority, party, refusal, temporaryFolder } from './world.ts';

/** A certificate that is followed by those of some authorities. */
function chained(files: CertificateFiles, ca: Authority, ...links: Authority[]): CertificateFiles {
  appendFileSync(files.cert, links.map(({ pem }) => pem).join(''));
  return { ...files, ca: ca.path };
}

describe('an intermediate authority', () => {
  const root = (): Authority => newAuthority('company');

  it('works as ca, and admits only its own certificates', async () => {
    const company = root();
    const own = company.delegate(temporaryFolder(), 'store');
    const sibling = company.delegate(temporaryFolder(), 'printers');
    const team = own.delegate(temporaryFolder(), 'team');
    const server = await party(own.issue('a'));
    await deliver(await party(own.issue('b')), server, 'its own');
    await deliver(await party(chained(own.issue('c'), own, own, company)), server, 'with the whole chain');
    await deliver(await party(chained(team.issue('d'), own, team)), server, 'from further down');
    expect(server.warnings).toEqual([]);
    for (const files of [
      chained(sibling.issue('b'), own, sibling, company),
      chained(company.issue('b'), own),
    ]) {
      const stranger = await party(files);
      expect(await refusal(stranger, server)).toMatch(/refused the connection: .* another authority/);
      expect(await refusal(await party(own.issue('e')), stranger)).toMatch(
        /not trusted: .* another authority/,
      );
    }
  });

  it('admits nobody once it has expired, and says so', async () => {
    const own = root().delegate(temporaryFolder(), 'store', [-1, 2]);
    const server = await party(own.issue('a', { days: [-1, 90] }));
    const caller = await party(own.issue('b', { days: [-1, 90] }));
    await deliver(caller, server, 'in time');
    server.skew.milliseconds = 3 * dayMilliseconds;
    server.transport.review();
    expect(server.warnings).toEqual([expect.stringMatching(/the authority "store" in .* expired at/)]);
    await expect(refusal(caller, server)).resolves.toContain('refused the connection');
  });

  it('that is missing from cert is named at the start', async () => {
    const company = root();
    const middle = company.delegate(temporaryFolder(), 'mid');
    const lacking = chained(middle.issue('a'), company);
    const whole = chained(middle.issue('b'), company, middle);
    expect((await party(lacking)).warnings).toEqual([
      expect.stringMatching(/its issuer "mid" is an intermediate/),
    ]);
    expect((await party(whole)).warnings).toEqual([]);
  });
});

describe('nameOf', () => {
  const prefix = 'spiffe://test/';
  const ofUri: TlsOptions['nameOf'] = ({ uris }) =>
    uris.find((uri) => uri.startsWith(prefix))?.slice(prefix.length);

  it.each<[string, CertificateOptions, TlsOptions['nameOf']]>([
    ['a URI', { uris: [`${prefix}b`] }, ofUri],
    ['a DNS name', { dnsNames: ['b'] }, ({ dnsNames }) => dnsNames[0]],
  ])("takes a peer's name from %s", async (_, names, nameOf) => {
    const authority = newAuthority();
    const seen: string[] = [];
    const refusalOf: TlsOptions['refusalOf'] = ({ name }) => void seen.push(name);
    const server = await party({ ...authority.issue('', { ...names, file: 'a' }), nameOf, refusalOf });
    await deliver(await party({ ...authority.issue('', { ...names, file: 'b' }), nameOf }), server, 'named');
    expect([server.transport.identity?.name, seen[0]]).toEqual(['b', 'b']);
  });

  it('is not fooled by a common name, or by a URI inside another name', async () => {
    const authority = newAuthority();
    const server = await party({ ...authority.issue('a', { uris: [`${prefix}a`] }), nameOf: ofUri });
    const caller = await party(authority.issue('b', { uris: [`x:y, URI:${prefix}b`] }));
    expect(await refusal(caller, server)).toContain('has no name of the form');
  });

  it.each<[string, TlsOptions['nameOf']]>([
    ['returns the empty name', () => ''],
    ['throws', () => expect.unreachable()],
  ])('refuses a certificate if it %s', (_, nameOf) => {
    expect(() => newTlsTransport({ ...newAuthority().issue('a'), nameOf }, nodeEnvironment())).toThrow(
      expect.objectContaining({ code: 'CREDENTIALS_INVALID' }),
    );
  });

  it('is needed for a certificate without a common name', () => {
    const files = newAuthority().issue('', { uris: [`${prefix}a`], file: 'a' });
    expect(() => newTlsTransport(files, nodeEnvironment())).toThrow('or choose a URI or DNS name');
  });
});

describe('a new certificate', () => {
  const both = { host: '127.0.0.2', dnsNames: ['kv.test', 'old.test'] };

  /** Returns the warnings, or undefined if the process has adopted the certificate. */
  async function renew(before: CertificateOptions, after: CertificateOptions, hosts: string[] = []) {
    const authority = newAuthority();
    const { transport, warnings } = await party({ ...authority.issue('a', before), hosts });
    const expiry = transport.expiryUnixMilliseconds;
    authority.issue('a', { ...after, days: [-1, 7] });
    for (let second = 0; second < 3; second += 1) transport.review();
    return transport.expiryUnixMilliseconds === expiry ? warnings.join() : undefined;
  }

  it.each<[string, CertificateOptions, CertificateOptions, string, string[]?]>([
    ['the host at which the process listens', { dnsNames: ['kv.test'] }, both, 'the host 127.0.0.1'],
    ['a host of the option hosts', both, { ...both, dnsNames: [] }, 'the host kv.test', ['kv.test']],
    ['any of its hosts, if none is known to be in use', both, { host: '127.0.0.3' }, 'the host kv.test'],
    ['serverAuth', {}, { usage: 'clientAuth' }, 'lacks serverAuth'],
    ['clientAuth', {}, { usage: 'serverAuth' }, 'lacks clientAuth'],
    ['a key that may sign', { keyUsage: 0x80 }, { keyUsage: 0x20 }, 'digitalSignature'],
  ])('is not adopted without %s', async (_, before, after, cause, hosts = undefined) => {
    expect(await renew(before, after, hosts)).toContain(cause);
  });

  it.each<[string, (company: Authority) => CertificateFiles]>([
    ['has expired', (company) => company.issue('a', { days: [-2, -1] })],
    ['is not valid yet', (company) => company.issue('a', { days: [1, 2] })],
    ['has another name', (company) => company.issue('c')],
    ["comes from a stranger with the authority's name", () => newAuthority().issue('a')],
    ['lacks its intermediate', (company) => company.delegate(temporaryFolder(), 'mid').issue('a')],
    [
      'has an expired intermediate',
      (company) => {
        const middle = company.delegate(temporaryFolder(), 'mid', [-9, -1]);
        return chained(middle.issue('a'), company, middle);
      },
    ],
  ])('is not adopted if it %s', async (_, issue) => {
    const company = newAuthority();
    const files = company.issue('a', { file: 'own' });
    const server = await party(files);
    const next = issue(company);
    for (const name of ['cert', 'key'] as const) copyFileSync(next[name], files[name]);
    for (let second = 0; second < 3; second += 1) server.transport.review();
    expect(server.warnings).toEqual([expect.stringContaining('The previous credentials stay in use')]);
    await deliver(await party(company.issue('b')), server, 'as before');
  });

  it('is given up if it fails a handshake that the old one passes', async () => {
    const company = newAuthority();
    const server = await party(company.issue('a'));
    company.issue('a', { isExotic: true });
    await eventually(() => (server.transport.review(), server.warnings[0]));
    expect(server.warnings).toEqual([
      expect.stringMatching(/peers would refuse.*previous credentials stay/u),
    ]);
    await deliver(await party(company.issue('b')), server, 'as before');
    const { expiryUnixMilliseconds } = server.transport;
    company.issue('a', { days: [-1, 2] });
    server.transport.review();
    await deliver(await party(company.issue('c')), server, 'renewed');
    expect(server.transport.expiryUnixMilliseconds).toBeGreaterThan(expiryUnixMilliseconds as number);
  });

  it('is not adopted if its authority in ca has expired', async () => {
    const company = newAuthority();
    const root = newAuthority('root');
    const lapsed = root.delegate(temporaryFolder(), 'lapsed', [-9, -1]);
    appendFileSync(company.path, lapsed.pem);
    const files = company.issue('a');
    const { transport, warnings } = await party(files);
    const next = lapsed.issue('a');
    for (const name of ['cert', 'key'] as const) copyFileSync(next[name], files[name]);
    for (let second = 0; second < 3; second += 1) transport.review();
    expect(warnings.at(-1)).toContain('The previous credentials stay in use');
  });

  it.each([
    ['clientAuth', true],
    ['serverAuth', false],
  ] as const)('of a process that does not listen needs only clientAuth: %s', async (usage, isAdopted) => {
    const authority = newAuthority();
    const { transport } = await party(authority.issue('a'), { listens: false });
    const expiry = transport.expiryUnixMilliseconds;
    authority.issue('a', { usage, days: [-1, 7] });
    transport.review();
    expect(transport.expiryUnixMilliseconds !== expiry).toBe(isAdopted);
  });

  it('causes a warning of its own in the last tenth of its life', async () => {
    const authority = newAuthority();
    const { transport, warnings } = await party(authority.issue('a', { days: [-29, 1] }));
    transport.review();
    authority.issue('a', { days: [-28, 2] });
    transport.review();
    expect(warnings).toEqual(Array(2).fill(expect.stringContaining('is valid only until')));
  });

  it('may drop a host that is not in use, or correct a wrong one', async () => {
    expect(await renew(both, {})).toBeUndefined();
    expect(await renew({ dnsNames: ['old.test'] }, {})).toBeUndefined();
  });

  it('is not adopted without a name by which a peer has dialled', async () => {
    const authority = newAuthority();
    const files = authority.issue('a', { dnsNames: ['localhost'] });
    const server = await party(files);
    const address = server.address.replace('127.0.0.1', 'localhost');
    await deliver(await party(authority.issue('b')), { ...server, address }, 'by name');
    authority.issue('a');
    await eventually(() => server.warnings[0] ?? void server.transport.review());
    expect(server.warnings).toEqual([expect.stringContaining('the host localhost')]);
  });
});

it.each<[string | undefined, CertificateOptions, number]>([
  [undefined, {}, 0],
  ['expired at', {}, 2],
  ['is not valid before', {}, -2],
  ['lacks serverAuth', { usage: 'clientAuth' }, 0],
  ['does not name the host 127.0.0.1', { host: '127.0.0.2' }, 0],
])("faultAt says why a peer would refuse this process's certificate: %s", async (fault, options, days) => {
  const { transport, skew } = await party(newAuthority().issue('a', options));
  skew.milliseconds = days * dayMilliseconds;
  expect(transport.faultAt('127.0.0.1')).toEqual(fault && expect.stringContaining(fault));
});
