import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium } from 'playwright-core';
import type { Browser } from 'playwright-core';

const programs = ['chromium', 'chromium-browser', 'google-chrome'];

/** Starts a headless Chromium: the one that CHROMIUM names, the first on the PATH, or the one that Playwright installed. */
export async function launchBrowser(args: readonly string[] = []): Promise<Browser> {
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  const candidates = folders.flatMap((folder) => programs.map((program) => join(folder, program)));
  const executablePath =
    process.env['CHROMIUM'] ?? [...candidates, chromium.executablePath()].find((path) => existsSync(path));
  if (executablePath === undefined) {
    throw new Error(
      'This test needs Chromium. Install it with your package manager or `npx playwright-core install chromium`, or set CHROMIUM to the path of the program.',
    );
  }
  return await chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-quic', ...args] });
}
