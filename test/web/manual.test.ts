/** The parts of `make site` that need neither VitePress nor a browser. */
import { describe, expect, it } from 'vitest';
import { addressOf, anchorOf, targetOf } from '../../tools/site/addresses.ts';
import { deadLinks } from '../../tools/site/dead-links.ts';
import { sidebarOf } from '../../tools/site/sidebar.ts';
import { projectOf } from '../../tools/site/specs.ts';
import type { Block } from '../../tools/site/specs.ts';
import { folderWith } from '../cli/check-spec.ts';
import { read } from '../docs/pages.ts';

describe('an address on the site', () => {
  it.each([
    ['docs/tutorial.md', '../README.md#install', '/'],
    ['README.md', 'docs/tutorial.md', '/docs/tutorial.html'],
    ['README.md', 'specs/counter/', '/specs/counter/'],
    ['README.md', 'specs/counter/models', '/specs/counter/models/'],
    ['specs/counter/models', 'MC.cfg', '/specs/counter/models/MC.cfg.html'],
    ['README.md', 'specs/counter/counter.tla', '/specs/counter/counter.tla.html'],
    ['README.md', '.ci/run', '/_ci/run.html'],
    ['README.md', 'docs/tools/playground.png', '/docs/tools/playground.png'],
  ])('in %s, %s becomes %s', (page, link, address) => {
    expect(addressOf(targetOf(page, link) ?? 'none')).toBe(address);
  });

  it.each(['#install', 'https://example.com/README.md', 'none.md', '..'])('%s has none', (link) => {
    expect(targetOf('README.md', link)).toBeUndefined();
  });

  it("has GitHub's anchor", () => {
    expect(anchorOf("MP202: TLC's `--inv` and a_b")).toBe('mp202-tlcs---inv-and-a_b');
  });
});

describe('the sidebar', () => {
  it('has a group for each heading, and the pages of a folder below their overview', () => {
    const index = '# M\n- [No](no.md)\n## Start\n\n- [The `API`](reference/api.md): see [this](other.md)\n';
    expect(sidebarOf(index, new Map([['docs/reference/api/nodes.md', 'Nodes']]))).toMatchObject([
      {
        text: 'Start',
        items: [
          {
            text: 'The API',
            link: '/docs/reference/api.html',
            items: [{ link: '/docs/reference/api/nodes.html' }],
          },
        ],
      },
    ]);
  });

  it('refuses a heading without a list', () => {
    expect(() => sidebarOf('## Start\n| [A](a.md) |\n', new Map())).toThrow('"Start" needs a list');
  });

  it('can be derived from docs/README.md', () => {
    expect(sidebarOf(read('docs/README.md'), new Map()).length).toBeGreaterThan(5);
  });
});

describe('"Open in the playground"', () => {
  const block = (language: string, text: string, file?: string): Block => ({ language, text, file });
  const module = (name: string, body = ''): Block =>
    block('tla', `---- MODULE ${name} ----\n${body}\n====\n`);
  const check = (flags: string): Block => block('console', `$ npx mpcal-ts check M.tla ${flags}\n`);
  const spec = module('M', 'EXTENDS Base');

  it('takes the configuration from the first check of the spec', () => {
    const first = check("--const 'S={1, 2}' --inv Safe --inv 'x > 1' --prop Live --no-deadlock --restarts 1");
    expect(projectOf(spec, [spec, first, check('--inv Later')])?.config).toBe(
      'CONSTANT S={1, 2}\nINVARIANT Safe\nPROPERTY Live\nCHECK_DEADLOCK FALSE\n',
    );
  });

  it('takes the constants of a page that only generates tests', () => {
    const generate = block('console', "$ npx mpcal-ts trace generate M.tla --const 'Keys={a,b}' -o paths\n");
    expect(projectOf(spec, [spec, generate])?.config).toBe('CONSTANT Keys={a,b}\n');
  });

  it('takes a configuration that the page shows before that check', () => {
    const config = block('cfg', 'CONSTANT N = 1\n', 'M.cfg');
    expect(projectOf(spec, [spec, config, check('--const N=2')])?.config).toBe('CONSTANT N=2\n');
    expect(projectOf(spec, [spec, check(''), config])?.config).toBe('');
  });

  it("takes the spec's CONFIG block", () => {
    const own = block('tla', `${spec.text}---- CONFIG M ----\nINVARIANT Safe\n====\n`);
    expect(projectOf(own, [own])?.config).toBe('INVARIANT Safe\n');
  });

  it('takes the modules that the spec needs', () => {
    const blocks = [module('Deep'), module('Other'), module('Base', 'EXTENDS Deep'), spec];
    expect(projectOf(spec, blocks)?.files.map(([name]) => name)).toEqual(['Base.tla', 'Deep.tla']);
  });

  it('opens the whole file for an excerpt, and nothing for a fragment', () => {
    expect(projectOf(block('tla', 'archetype ANode', 'specs/counter/counter.tla'), [])).toEqual({
      spec: read('specs/counter/counter.tla'),
      config: read('specs/counter/models/MC.cfg'),
      files: [],
    });
    expect(projectOf(block('tla', 'archetype ANode'), [])).toBeUndefined();
  });
});

it('the check of the built site reports dead links, dead anchors and files from the network', () => {
  const links = ['a.html#here', '/m/', 'https://example.com', 'none.html', 'a.html#gone', '/a.html'];
  const folder = folderWith({
    'index.html': `${links.map((link) => `<a href="${link}">`).join('')}<img src="https://example.com/a.png">`,
    'a.html': '<h2 id="here"><a class="x" href="#here">',
  });
  expect(deadLinks(folder, '/m/')).toEqual([
    'index.html: none.html does not exist',
    'index.html: a.html#gone is no heading',
    'index.html: /a.html does not exist',
    'index.html: https://example.com/a.png is loaded from the network',
  ]);
});
