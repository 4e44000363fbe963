import { describe, expect, it } from 'vitest';
import type { LocalName } from '../../../compiler/emit/model/names.ts';
import { distinctNames } from '../../../compiler/emit/model/names.ts';

const local = (written: string, owner: string, kind: LocalName['kind'] = 'process variable'): LocalName => ({
  written,
  owner,
  kind,
});

describe('the TLA+ variables of locals', () => {
  it('a local with a unique name keeps it', () => {
    expect(distinctNames(new Set(['x']), [local('y', 'P'), local('z', 'Q')])).toEqual(['y', 'z']);
  });

  it('clashing locals get letters of their owners, and the last keeps its name', () => {
    const locals = [local('i', 'Server'), local('i', 'Sender'), local('i', 'Server2'), local('i', 'Client')];
    expect(distinctNames(new Set(), locals)).toEqual(['i_', 'i_S', 'i_Se', 'i']);
  });

  it('globals, procedure variables and parameters take priority over process locals', () => {
    const locals = [
      local('n', 'Step', 'parameter'),
      local('n', 'Turn', 'procedure variable'),
      local('n', 'P'),
      local('g', 'P'),
    ];
    expect(distinctNames(new Set(['g', 'g_']), locals)).toEqual(['n', 'n_T', 'n_', 'g_P']);
  });

  it('clashing locals are numbered when the letters run out', () => {
    expect(distinctNames(new Set(['a', 'a_', 'a_P']), [local('a', 'P')])).toEqual(['a_P2']);
  });
});
