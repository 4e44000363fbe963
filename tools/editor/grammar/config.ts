import { configKeywords } from '../../../checker/config/index.ts';
import { blockComment, include, lineComment, raw, words } from './rules.ts';
import type { Grammar } from './rules.ts';

/** The grammar of `.cfg` files. It follows checker/config/tokens.ts. */
export const configGrammar: Grammar = {
  scopeName: 'source.mpcal-config',
  patterns: [
    lineComment,
    ...include('blockComment'),
    { name: 'string.quoted.double', match: raw`"(?:[^"\\]|\\.)*+"|"[^"]*"` },
    { name: 'constant.numeric', match: raw`-?\d+(?![\w!])` },
    words('keyword.other', configKeywords),
    words('constant.language', ['TRUE', 'FALSE']),
    { match: raw`[\w!]+` },
    { name: 'keyword.operator', match: raw`<-|\|->|:>|@@|\.\.|=` },
  ],
  repository: { blockComment },
};
