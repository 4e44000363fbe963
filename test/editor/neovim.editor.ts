import { execFile } from 'node:child_process';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../cli/harness.ts';

/** Breaks a name, reads the diagnostic, undoes that, and renames the constant. */
const session = `
local function errors() return vim.diagnostic.get(0, { severity = vim.diagnostic.severity.ERROR }) end
local function await(condition) assert(vim.wait(120000, condition, 50), 'no answer') end
vim.cmd('edit tickets.tla')
vim.cmd('%s/seat <= Seats/(* é😀 *) seat <= Saets/')
await(function() return #errors() > 0 end)
local found = errors()[1]
local line = vim.api.nvim_buf_get_lines(0, found.lnum, found.lnum + 1, true)[1]
io.write(line:sub(found.col + 1, found.end_col), ': ', found.message)
vim.cmd('undo')
await(function() return #errors() == 0 end)
vim.api.nvim_win_set_cursor(0, { 4, 11 })
vim.lsp.buf.rename('Places')
await(function() return vim.fn.getline(4):find('Places') ~= nil end)
vim.cmd('wall')
`;

it("Neovim shows diagnostics and renames, with the manual's init.lua", async () => {
  const folder = temporaryFolder();
  const [, init = ''] = /```lua\n([^]*?)```/.exec(readFileSync('docs/tools/editors.md', 'utf8')) ?? [];
  writeFileSync(join(folder, 'init.lua'), init);
  writeFileSync(join(folder, 'session.lua'), session);
  for (const name of ['tickets.tla', 'tickets.cfg']) cpSync(join('tools/template', name), join(folder, name));
  symlinkSync(resolve('dist/cli/main.js'), join(folder, 'mpcal-ts'));
  const env = { HOME: folder, PATH: `${folder}${delimiter}${process.env['PATH']}` };
  const args = ['--headless', '-n', '-u', 'init.lua', '-c', 'luafile session.lua', '-c', 'qall!'];
  const { stdout, stderr } = await promisify(execFile)(process.env['NVIM'] ?? 'nvim', args, {
    cwd: folder,
    env,
  });
  expect(stdout, stderr).toBe('Saets: Saets is not defined.\nDid you mean Seats?');
  expect(readFileSync(join(folder, 'tickets.cfg'), 'utf8'), stderr).toContain('Places = 1');
});
