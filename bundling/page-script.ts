import type { Plugin } from 'esbuild';
import { pageScript } from '../checker/diagram/page-script.ts';

/** Puts the compiled script of the diagram into a bundle, which then needs neither web/ nor esbuild. */
export const inlinePageScript: Plugin = {
  name: 'inline-page-script',
  setup(bundler) {
    bundler.onLoad({ filter: /diagram[/\\]page-script\.ts$/ }, () => ({
      contents: `export const pageScript = () => ${JSON.stringify(pageScript())};`,
    }));
  },
};
