import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

// With an empty list, VS Code closes all of `brackets`, and `<<a, b>>` becomes `<<a, b>>>>`.
it('the extension lists the quotation mark as the only pair that closes by itself', () => {
  const settings: unknown = JSON.parse(readFileSync('tools/vscode/language.json', 'utf8'));
  expect(settings).toMatchObject({ autoClosingPairs: [{ open: '"', close: '"' }] });
});
