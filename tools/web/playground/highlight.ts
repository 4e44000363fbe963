/** Runs the TextMate grammars of tools/editor/grammar in CodeMirror, on the same engine as VS Code. */
import { StreamLanguage } from '@codemirror/language';
import type { Language } from '@codemirror/language';
import oniguruma from 'vscode-oniguruma';
import textmate from 'vscode-textmate';
import type { Assets } from './assets.ts';

export type Languages = Readonly<Record<keyof Assets['grammars'], Language>>;

/** The start of a scope, and CodeMirror's tag for it. */
const tags = Object.entries({
  comment: 'comment',
  string: 'string',
  'constant.numeric': 'number',
  'constant.language': 'atom',
  'variable.language': 'atom',
  'keyword.operator': 'operator',
  keyword: 'keyword',
  'entity.name.tag': 'labelName',
  'entity.name': 'variableName.definition',
});

function languageOf(name: string, grammar: textmate.IGrammar): Language {
  return StreamLanguage.define({
    name,
    startState: () => ({ stack: textmate.INITIAL, tokens: [] as textmate.IToken[] }),
    copyState: (state) => ({ ...state }),
    token(stream, state) {
      if (stream.sol()) {
        const { ruleStack, tokens } = grammar.tokenizeLine(stream.string, state.stack);
        Object.assign(state, { stack: ruleStack, tokens: tokens.toReversed() });
      }
      const { endIndex = Infinity, scopes = [] } = state.tokens.pop() ?? {};
      stream.pos = Math.min(endIndex, stream.string.length);
      return tags.find(([start]) => scopes.at(-1)?.startsWith(start))?.[1] ?? null;
    },
    languageData: {
      commentTokens: { line: '\\*', block: { open: '(*', close: '*)' } },
      // A prime has no partner.
      closeBrackets: { brackets: ['(', '[', '{', '"'] },
    },
  });
}

export async function loadLanguages({ spec, config }: Assets['grammars']): Promise<Languages> {
  await oniguruma.loadWASM(await (await fetch('onig.wasm')).arrayBuffer());
  const registry = new textmate.Registry({
    onigLib: Promise.resolve(oniguruma),
    loadGrammar: () => Promise.resolve(null),
  });
  return {
    spec: languageOf('mpcal', await registry.addGrammar(spec as textmate.IRawGrammar)),
    config: languageOf('mpcal-config', await registry.addGrammar(config as textmate.IRawGrammar)),
  };
}
