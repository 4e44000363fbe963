import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundleForBrowsers } from '../bundling/browser.ts';

const [folder = 'site'] = process.argv.slice(2);
for (const name of ['page', 'worker'])
  await bundleForBrowsers(join(import.meta.dirname, `${name}.ts`), join(folder, `${name}.js`));
copyFileSync(join(import.meta.dirname, 'index.html'), join(folder, 'index.html'));
console.log(
  `Wrote ${folder}. Serve it with any web server:\n  python3 -m http.server -b 127.0.0.1 -d ${folder}`,
);
