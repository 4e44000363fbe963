/** Calls of every library operator with generated arguments. record.ts gives them to TLC. */
import { seededRandom } from '../../seeded-random.ts';
import type { Random } from '../../seeded-random.ts';

const tla = String.raw;

/** In scope in every call. TLC orders strings and fields by first occurrence, so `Order` mentions them alphabetically. */
export function moduleAround(library: string, body: string): string {
  return tla`---- MODULE Calls ----
EXTENDS ${library}, Integers, Sequences, FiniteSets, TLC, TLCExt
Order == <<"a", "ab", "aba", "abc", "b", "ba", "c", "fill", "stroke_width">>
IO == INSTANCE IOUtils
Options(flags) == [format |-> "TXT", charset |-> "UTF-8", openOptions |-> flags]
Put(file, text) == IO!Serialize(text, file, Options(<<>>)).exitValue = 0
Content(isWritten, file) == IF isWritten THEN IO!Deserialize(file, Options(<<>>)).stdout ELSE "not written"
${body}
====
`;
}

/** The calls of each module, separated by semicolons. `$kind` stands for an argument, and `$file` for a new file's name. */
const templates: Readonly<Record<string, string>> = {
  Integers: tla`$int + $int; $int - $int; $int * $int; $int ^ $int; $int \div $int; $int % $int; $int..$int; -$int;
    $int < $int; $int > $int; $int <= $int; $int >= $int; $int \in Nat; $int \in Int`,
  Sequences: tla`$seq \o $seq; $text \o $text; $seq \in Seq($set); Len($list); Append($seq, $int); Head($seq);
    Tail($list); SubSeq($list, $index, $index); SelectSeq($seq, $test)`,
  FiniteSets: tla`IsFiniteSet($set); IsFiniteSet(Nat); Cardinality($set); Cardinality(SUBSET $set)`,
  Bags: tla`$counts (+) $counts; $counts (-) $counts; $counts \sqsubseteq $counts; IsABag($counts); BagToSet($counts);
    SetToBag($set); BagIn($nat, $counts); EmptyBag; BagUnion({$counts, $counts}); SubBag($bag);
    BagOfAll($map, $counts); BagCardinality($counts); CopiesIn($nat, $counts)`,
  TLC: tla`$int :> $int; $function @@ $function; Print($nat, $nat); PrintT($nat); Assert($nat > 1, "no");
    Permutations($set); SortSeq($seq, $order); RandomElement({$int}); $int \in Any; ToString($seq); ToString($text);
    TLCEval($set)`,
  TLCExt: tla`AssertEq($nat, $nat); AssertError("a", $nat); TLCModelValue("m") = $nat; TLCNoOp($seq);
    TLCCache($seq, $nat); TLCGetOrDefault(9, $nat)`,
  Randomization: tla`Cardinality(RandomSubset($index, $set)); RandomSetOfSubsets($index, 0, $set);
    RandomSetOfSubsets(1, $index, $set) \subseteq SUBSET Int; TestRandomSetOfSubsets(1, 1, {$nat})`,
  Folds: tla`MapThenFoldSet($pair, 0, $map, $pick, $set)`,
  Functions: tla`Restrict($function, $set); RestrictDomain($function, $test); RestrictValues($function, $test);
    IsRestriction($function, $function); Range($function); Pointwise($function, $function, $pair);
    Inverse($seq, $set, $set); AntiFunction($function); IsInjective($function); Injection($set, $set);
    Surjection($set, $set); Bijection($set, $set); ExistsInjection($set, $set); ExistsSurjection($set, $set);
    ExistsBijection($set, $set); FoldFunction($pair, 0, $function); FoldFunctionOnSet($pair, 0, $function, $set);
    FoldFunctionOnSet($pair, 0, [n \in Nat |-> n + 1], $set); SumFunction($function); SumFunctionOnSet($function, $set)`,
  FiniteSetsExt: tla`FoldSet($pair, 0, $set); SumSet($set); ProductSet($set); ReduceSet($pair, $set, 0);
    MapThenSumSet($map, $set); FlattenSet($sets); SymDiff($set, $set); Quantify($set, $test); kSubset($index, $set);
    $set \in kSubset(2, 0..60); Max($set); Min($set); Choices($sets); ChooseUnique($set, $test)`,
  SequencesExt: tla`ToSet($function); ToBag($function); SetToSeq($set); SetToSeqs($set); SetToSortSeq($set, $order);
    SetToAllKPermutations($set); TupleOf($set, $index); SeqOf({1, 2}, $index); $seq \in BoundedSeq($set, $index);
    Contains($seq, $nat); IsSorted($seq, $order); Reverse($seq); Remove($seq, $nat); ReplaceAll($seq, $nat, 9);
    SelectInSeq($seq, $test); SelectInSubSeq($seq, $index, $index, $test); SelectLastInSeq($seq, $test);
    SelectLastInSubSeq($seq, $index, $index, $test); InsertAt($seq, $index, 9); ReplaceAt($function, $index, 9);
    RemoveAt($list, $index); RemoveFirst($seq, $nat); RemoveFirstMatch($seq, $test); Cons($nat, $seq); Snoc($nat, $seq);
    Snoc($seq, $seq); Front($list); Last($seq); IsPrefix($seq, $seq); IsPrefix($text, $text);
    IsStrictPrefix($seq, $seq); IsSuffix($seq, $seq); IsStrictSuffix($seq, $seq); Prefixes($list); Suffixes($seq);
    CommonPrefixes({$seq, $seq}); LongestCommonPrefix({$seq, $seq}); LongestCommonPrefix({$text});
    SeqMod($int, $int); FoldSeq($pair, 0, $function); FoldLeft($pair, 0, $seq); FoldRight($pair, $seq, 0);
    FoldLeftDomain($pair, 0, $seq); FoldRightDomain($pair, $seq, 0); FlattenSeq(<<$list, $list>>); Zip($seq, $seq);
    Interleave($seq, $seq); SubSeqs($list); AllSubSeqs($seq); IndexFirstSubSeq($short, $seq);
    ReplaceSubSeqAt($index, <<9>>, $short, $seq); ReplaceFirstSubSeq(<<9>>, $short, $seq);
    ReplaceFirstSubSeq($text, $text, $text); ReplaceAllSubSeqs($short, $short, $short);
    ReplaceAllSubSeqs($text, $text, $text)`,
  BagsExt: tla`BagAdd($counts, $nat); BagRemove($counts, $nat); BagRemoveAll($counts, $nat); FoldBag($pair, 0, $counts);
    MapThenFoldBag($pair, 0, $map, $pick, $bag); SumBag($counts); ProductBag($counts)`,
  Bitwise: tla`$word & $word; $word | $word; $word ^^ $word; Not($word); shiftR($word, $nat)`,
  Combinatorics: tla`factorial[$int]; choose($int, $int); choose(25 + $nat, 9 + $nat)`,
  DyadicRationals: tla`Zero; One; IsDyadicRational([num |-> 1, den |-> $nat * $nat]); Half($dyadic);
    Add($dyadic, $dyadic); PrettyPrint($dyadic)`,
  Statistics: tla`ChiSquare(<<1 + $nat, 2>>, <<$nat, 9>>, $alpha); ChiSquare(<<1, $nat, 3>>, <<$nat, $nat, 7>>, $alpha);
    ChiSquare([n \in 1..6 |-> 5], <<$nat, $nat, 1, 2, $nat, 6>>, $alpha)`,
  Quorum: tla`QuorumSystem(1..($nat % 4))`,
  VectorClocks: tla`IsCausalOrder(<<$short, $short, $short>>, LAMBDA c : c);
    CausalOrder(<<<<2, 2>>, <<1, 2>>, <<1, 0>>, <<1, 1>>>>, LAMBDA c : c, LAMBDA c : IF c[1] = 2 \/ c[2] = 0 THEN 1 ELSE 2,
      LAMBDA c : DOMAIN c)`,
  Relation: `${[
    'Reflexive',
    'Irreflexive',
    'Symmetric',
    'AntiSymmetric',
    'Asymmetric',
    'Transitive',
    'StrictlyPartiallyOrdered',
    'PartiallyOrdered',
    'StrictlyTotallyOrdered',
    'TotallyOrdered',
  ]
    .map((property) => `Is${property}($relation, $nodes); Is${property}Under($order, $set);`)
    .join(' ')}
    TransitiveClosure($relation, $nodes); ReflexiveTransitiveClosure($relation, $nodes); IsConnected($relation, $nodes)`,
  Graphs: tla`EmptyGraph; Graphs(1..($nat % 3)); IsDirectedGraph($graph); IsUndirectedGraph($graph);
    Cardinality(DirectedSubgraph($graph)); UndirectedSubgraph($graph); Transpose($graph); $short \in Path($graph);
    SimplePath($graph); AreConnectedIn($node, $node, $graph); IsStronglyConnected($graph); ConnectionsIn($graph);
    IsTreeWithRoot($graph, $node); GraphUnion($graph, $graph); IsBipartiteWithPartitions($graph, $nodes, {3});
    HasCycle($graph); IsDag($graph); Successors($graph, $node); AllSuccessors($graph, $nodes);
    Predecessors($graph, $node); AllPredecessors($graph, $nodes); Ancestors($graph, 1); Descendants($graph, 1);
    InDegree($graph, $node); OutDegree($graph, $node); Roots($graph); Leaves($graph)`,
  UndirectedGraphs: tla`UndirectedGraphs(1..($nat % 3)); IsUndirectedGraph($undirected); UndirectedSubgraph($undirected);
    IsLoopFreeUndirectedGraph($undirected); $short \in Path($undirected); SimplePath($undirected);
    AreConnectedIn($node, $node, $undirected); ConnectedComponents($undirected); IsStronglyConnected($undirected)`,
  GraphViz: tla`DotDiGraph([node |-> {}, edge |-> {}], $map, $map)`,
  SVG: tla`SVGElem("a", $style, <<>>, $text); Line($int, 1, 2, 3, $style); Circle($int, 1, 2, $style);
    Rect($int, 1, 2, 3, $style); Text($int, 1, $text, $style); Image($int, 1, 2, 3, $text, $style);
    SVGDoc(<<>>, $int, 1, 2, 3, $style); NodeOfRingNetwork($int, 50, 40, $nat, 1 + $nat);
    SVGElemToString(Svg(<<Group(<<>>, $style), SVGElem("b", <<>>, <<>>, ToString($seq))>>, $style));
    PointOnLine([x |-> $int, y |-> $int], [x |-> $int, y |-> 20], 1 + $nat);
    Content(SVGSerialize(Group(<<>>, $style), $file, 7).exitValue = 0, $file \o "007.svg")`,
  HTML: tla`HTMLFill($text, <<<<$text, $text>>, <<"a", "c">>>>); HTMLDocument($text, $text, $texts); HTMLNewLine;
    HTMLClass($text, $texts); HTMLAttribute($text, $text); HTMLDefaultStyle; HTMLStyleSheet($texts);
    HTMLScriptFile($text); HTMLScript($texts); HTMLLink($text, $text); HTMLHeader($text, $texts, $texts);
    HTMLBody($text); HTMLFrame($text, $texts); HTMLGridContainer($text, $texts, $texts); HTMLText($text, $text);
    HTMLBox($text, $texts, $text, $texts); HTMLCircle($text, $texts, $text, $texts); HTMLSize($text, $text);
    HTMLSVG($text, $text, $text, $text); HTMLFlexCenterAttributes; HTMLJSLineElems($text, $text);
    HTMLJSLine($text, $text, $text, $text); HTMLJSLineDash($text, $text, $text, $text); HTMLJSKeyListener($texts);
    HTMLJSNavigationKey($text, $text)`,
  Json: tla`ToJson($data); ToJsonArray($data); ToJsonObject($data); Content(JsonSerialize($file, $data), $file);
    Content(ndJsonSerialize("new/" \o $file, <<$data, $data>>), "new/" \o $file);
    IF Put($file, ToJson($data)) THEN ToJson(JsonDeserialize($file)) ELSE 0;
    IF Put($file, ToJson([a |-> $seq, b |-> $text]) \o "\n\n 7.5\n") THEN ndJsonDeserialize($file) ELSE 0`,
  CSV: tla`Content(CSVWrite($format, <<$text, $seq>>, $file), $file); CSVRecords($file); CSVRead(<<"a">>, ",", $file);
    Content(CSVWriteRecord([a |-> $text, b |-> $seq], $text, $nat > 1, $file), $file);
    IF Put($file, $text \o "\n\n" \o $text) THEN CSVRecords($file) ELSE 0;
    IF Put($file, "1|2,3 , 4.5\r\n6,7 8|9.0") THEN CSVRead(<<"a", "b">>, $delimiter, $file)[1].b ELSE 0`,
  IOUtils: tla`atoi($digits); zeroPadN($int, $index); Deserialize($file, Options(<<>>)).exitValue;
    Serialize("a", $file, Options($flags)).stdout;
    Content(Put($file, "abc") /\ Serialize("b", $file, Options($flags)).exitValue = 0, $file)`,
};

/** The expressions of each kind, separated by ` ; `. They may mention further kinds. */
const kinds: Readonly<Record<string, string>> = {
  nat: '0 ; 1 ; 1 ; 2 ; 2 ; 3 ; 4',
  int: '(-7) ; (-1) ; 0 ; 1 ; 2 ; 3 ; 9',
  index: '(-1) ; 0 ; 1 ; 1 ; 2 ; 2 ; 3 ; 4',
  word: '$int ; 41 ; 255 ; 1000 ; 65536 ; 2147483647 ; (-2147483647)',
  text: '"" ; "a" ; "b" ; "ab" ; "aba" ; "abc" ; "ba"',
  texts: '<<>> ; <<$text>> ; <<$text, $text, $text>>',
  digits: '"12" ; "-3" ; "+4" ; "007" ; "" ; " 1" ; "1.5" ; "a"',
  short: '<<>> ; <<$node>> ; <<$node>> ; <<$node, $node>>',
  seq: tla`$short ; <<$nat, $nat>> ; <<$nat, $nat, $nat>> ; <<$nat, $nat, $nat, $nat>> ; [i \in 1..3 |-> i]`,
  list: '$seq ; $seq ; $text',
  set: '{} ; {$nat} ; {$nat, $nat} ; {$nat, $nat, $nat} ; (1..3)',
  sets: '{} ; {$set} ; {$set, $set} ; {$set, $set, $set}',
  function: tla`$seq ; $seq ; (0 :> $nat @@ 2 :> $nat) ; [i \in 0..3 |-> (i * $nat) % 3]`,
  bag: tla`<<>> ; ($nat :> 2) ; (1 :> 2 @@ 3 :> 1) ; [i \in {2, 3, 4} |-> 1 + (i % 2)]`,
  counts: '$bag ; $bag ; (1 :> $nat @@ 2 :> 0)',
  test: 'LAMBDA x : x > $nat ; LAMBDA x : x % 2 = 0 ; LAMBDA x : x = $nat',
  map: 'LAMBDA x : x % 2 ; LAMBDA x : x + $nat',
  pair: 'LAMBDA x, y : <<x, y>> ; LAMBDA x, y : x - 2 * y',
  pick: tla`LAMBDA S : CHOOSE x \in S : TRUE ; LAMBDA S : CHOOSE x \in S : \A y \in S : y <= x`,
  order: tla`< ; >= ; LAMBDA x, y : x = y ; LAMBDA x, y : x % 2 < y % 2 ; LAMBDA x, y : x % 2 <= y % 2 ; LAMBDA x, y : x + 1 < y`,
  node: '1 ; 2 ; 3',
  nodes: '{1} ; {1, 2} ; {1, 2, 3} ; {1, 2, 3} ; {1, 2, 3}',
  edge: '<<$node, $node>>',
  edges: '{} ; {$edge} ; {$edge, $edge} ; {$edge, $edge, $edge, $edge} ; {<<2, 1>>, <<3, $node>>}',
  relation: tla`[x, y \in 1..3 |-> <<x, y>> \in $edges] ; [x, y \in 1..3 |-> x < y] ; [x, y \in 1..3 |-> y % x = 0]`,
  graph: '[node |-> $nodes, edge |-> $edges]',
  undirected: tla`[node |-> $nodes, edge |-> {{e[1], e[2]} : e \in $edges}] ; [node |-> $set, edge |-> {}]`,
  dyadic: 'Zero ; One ; [num |-> $int, den |-> 2 ^ $nat]',
  alpha: '"0.001" ; "0.05" ; "0.2" ; "0.5" ; "0.6"',
  style: '<<>> ; [fill |-> $text] ; [fill |-> "a", stroke_width |-> "b"]',
  data: tla`$int ; TRUE ; "a\"<\\\n" ; $set ; <<$text, $set>> ; [a |-> $seq, b |-> $text] ; (0 :> $text) ; (<<1>> :> 2)`,
  format: '"%s,%s" ; "%2$s%n%1$s" ; "%1$7s|%1$-7s|" ; "%s %<S 100%%" ; "%2$.3s" ; "%d" ; "%3$s"',
  delimiter: tla`"," ; "\\|" ; "|" ; "[,|]" ; "\\s*,\\s*" ; "(,| )" ; "\\Q.\\E" ; "("`,
  flags: '<<>> ; <<"WRITE">> ; <<"CREATE">> ; <<"APPEND">> ; <<"CREATE", "APPEND">> ; <<"CREATE_NEW">>',
};

function filled(template: string, random: Random): string {
  return template.replace(/(?<!\d)\$(\w+)/g, (whole, kind: string) => {
    const choices = kinds[kind]?.split(' ; ');
    return choices === undefined
      ? whole
      : filled(choices[Math.floor(random() * choices.length)] ?? '', random);
  });
}

/** The calls of each module: up to `count` different ones for each template. */
export function generatedCalls(count: number, seed: number): ReadonlyMap<string, readonly string[]> {
  const random = seededRandom(seed);
  let files = 0;
  const callsOf = (template: string): readonly string[] =>
    [...new Set(Array.from({ length: count }, () => filled(template, random)))].map((call) =>
      call.replaceAll('$file', `"f${++files}"`),
    );
  return new Map(
    Object.entries(templates).map(([module, text]) => [
      module,
      text.split(';').flatMap((template) => callsOf(template.trim().replace(/\s+/g, ' '))),
    ]),
  );
}
