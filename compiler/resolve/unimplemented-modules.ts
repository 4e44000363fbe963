/**
 * Many specs extend modules of the proof system or of other tools, such as TLAPS and Apalache, although a check never
 * evaluates their operators. This file lists their names and arities, so that such specs resolve.
 *
 * Evaluating one of these operators reports an error. When you implement one, move it to catalogue/index.ts.
 */
import type { StandardModule } from './module-signature.ts';

type Operators = StandardModule['operators'];

/** `Name` or `Name/2`: an operator with that many value parameters. */
function operators(...texts: readonly string[]): Operators {
  return Object.fromEntries(
    texts
      .flatMap((text) => text.split(' '))
      .map((text): readonly [string, readonly number[]] => {
        const [name = '', count = '0'] = text.split(/\/(?=\d+$)/);
        return [name, Array.from({ length: Number(count) }, () => 0)];
      }),
  );
}

/** The unimplemented operators of modules that are in the catalogue. */
export const unimplementedOperators: Readonly<Record<string, Operators>> = {
  Reals: operators('Infinity'),
  TLCExt: operators('PickSuccessor/1 TLCEvalDefinition/1'),
  Randomization: operators('RandomSubsetSet/2 TestRandomSubset/3'),
  Functions: operators('RestrictionOf/2'),
  SequencesExt: operators('IsSubSeq/2 IsStrictSubSeq/2'),
  IOUtils: operators(
    'IODeserialize/2 IOSerialize/3 IOExec/1 IOExecTemplate/2 IOEnvExec/2 IOEnvExecTemplate/3',
  ),
};

const proofMethods = [
  'SMT CVC3 CVC4 Yices veriT Z3 Spass Isa Zenon SlowZenon SlowerZenon VerySlowZenon SlowestZenon Auto Force Blast',
  'AutoBlast Trivial SimpleArithmetic Simplification SimplifyAndSolve Cooper PTL LS4 PropositionalTemporalLogic',
  'AllProvers AllSMT AllIsa ExpandENABLED ExpandCdot AutoUSE Lambdify ENABLEDaxioms ENABLEDrewrites ENABLEDrules',
  'LevelComparison SetExtensionality NoSetContainsEverything IsaWithSetExtensionality SMTT/1 CVC3T/1 CVC4T/1',
  'YicesT/1 veriTT/1 Z3T/1 SpassT/1 IsaT/1 IsaM/1 IsaMT/2 ZenonT/1 AllProversT/1 AllSMTT/1 AllIsaT/1',
  'Zipper ZipperT/1 LS4T/1',
  ...['Auto', 'Force', 'SimplifyAndSolve', 'Simplification', 'Blast'].map(
    (method) => `Slow${method} Slower${method} Slowest${method}`,
  ),
];

export const unimplementedModules: Readonly<Record<string, StandardModule>> = {
  TLAPS: { extends: [], operators: { ...operators(...proofMethods), EnabledWrapper: [1], CdotWrapper: [1] } },
  NaturalsInduction: {
    extends: ['Integers', 'TLAPS'],
    operators: {
      NatInductiveDefHypothesis: [0, 0, 2],
      NatInductiveDefConclusion: [0, 0, 2],
      FiniteNatInductiveDefHypothesis: [0, 0, 2, 0, 0],
      FiniteNatInductiveDefConclusion: [0, 0, 2, 0, 0],
    },
  },
  WellFoundedInduction: {
    extends: ['NaturalsInduction'],
    operators: {
      OpToRel: [2, 0],
      SetLessThan: [0, 0, 0],
      IsWellFoundedOn: [0, 0],
      WFDefOn: [0, 0, 2],
      OpDefinesFcn: [0, 0, 2],
      WFInductiveDefines: [0, 0, 2],
      WFInductiveUnique: [0, 2],
      IsTransitivelyClosedOn: [0, 0],
      TransitiveClosureOn: [0, 0],
      LexPairOrdering: [0, 0, 0, 0],
      LexProductOrdering: [0, 0, 0],
      FiniteSubsetsOf: [0],
      StrictSubsetOrdering: [0],
      PreImage: [1, 0, 0],
    },
  },
  FoldsTheorems: { extends: ['Folds', 'FiniteSets'], operators: {} },
  FunctionTheorems: { extends: ['Functions', 'Integers', 'FiniteSets'], operators: {} },
  JectionTheorems: { extends: ['Functions', 'FiniteSets'], operators: {} },
  FiniteSetTheorems: { extends: ['FiniteSets', 'Functions', 'WellFoundedInduction'], operators: {} },
  FiniteSetsExtTheorems: { extends: ['FiniteSetsExt', 'FiniteSets', 'Integers'], operators: {} },
  SequenceTheorems: { extends: ['Sequences', 'Functions', 'WellFoundedInduction'], operators: {} },
  SequencesExtTheorems: {
    extends: ['Sequences', 'SequencesExt', 'Functions', 'WellFoundedInduction'],
    operators: {
      StrictPrefixesDetermineDef: [0, 2],
      StrictSuffixesDetermineDef: [0, 2],
      TailInductiveDefHypothesis: [0, 0, 0, 2],
      TailInductiveDefConclusion: [0, 0, 0, 2],
      FrontInductiveDefHypothesis: [0, 0, 0, 2],
      FrontInductiveDefConclusion: [0, 0, 0, 2],
    },
  },
  BagsTheorems: { extends: ['Bags'], operators: operators('Scaling/2 SeqToBag/1') },
  GraphTheorems: { extends: ['Graphs', 'Sequences'], operators: {} },
  QuorumTheorems: { extends: ['Quorum', 'Integers', 'FiniteSets'], operators: {} },
  DifferentialEquations: { extends: [], operators: operators('Integrate/4') },
  Toolbox: { extends: [], operators: operators('_TETrace _TEPosition') },
  Apalache: {
    extends: [],
    operators: {
      ...operators(':=/2 Gen/1 Guess/1 Skolem/1 Expand/1 ConstCardinality/1 SetAsFun/1 FunAsSeq/3'),
      MkSeq: [0, 1],
      Repeat: [2, 0, 0],
      ApaFoldSet: [2, 0, 0],
      ApaFoldSeqLeft: [2, 0, 0],
    },
  },
  Variants: {
    extends: [],
    operators: operators(
      'UNIT Variant/2 VariantTag/1 VariantFilter/2 VariantGetUnsafe/2 VariantGetOrElse/3 VariantGetOnly/2',
    ),
  },
  Option: {
    extends: ['Variants'],
    operators: {
      ...operators(
        'Some/1 None IsSome/1 IsNone/1 OptionGetOrElse/2 OptionToSeq/1 OptionToSet/1 OptionGuess/1',
      ),
      OptionCase: [0, 1, 1],
      OptionFlatMap: [1, 0],
    },
  },
  ShiViz: { extends: ['Toolbox'], operators: operators('Host Clock') },
};
