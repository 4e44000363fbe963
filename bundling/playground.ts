import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundleForBrowsers } from './browser.ts';

const [folder = 'site'] = process.argv.slice(2);
for (const name of ['page', 'worker'])
  await bundleForBrowsers(`web/playground/${name}.ts`, join(folder, `${name}.js`));
copyFileSync('web/playground/index.html', join(folder, 'index.html'));
console.log(
  `Wrote ${folder}. Serve it with any web server:\n  python3 -m http.server -b 127.0.0.1 -d ${folder}`,
);
