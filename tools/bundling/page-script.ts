import type { Plugin } from 'esbuild';
import * as scripts from '../../checker/diagram/page-script.ts';

/** Puts the compiled scripts of the pages into a bundle, which then needs neither tools/web/ nor esbuild. */
export const inlinePageScript: Plugin = {
  name: 'inline-page-script',
  setup(bundler) {
    bundler.onLoad({ filter: /diagram[/\\]page-script\.ts$/ }, () => ({
      contents: Object.entries(scripts)
        .map(([name, script]) => `export const ${name} = () => ${JSON.stringify(script())};`)
        .join('\n'),
    }));
  },
};
