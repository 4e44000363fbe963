/** The definitions of the community modules SVG and HTML, for library.ts. */
const tla = String.raw;

export const svg = tla`
LOCAL INSTANCE Integers
LOCAL INSTANCE Sequences
LOCAL INSTANCE FiniteSets
LOCAL INSTANCE TLC
LOCAL INSTANCE IOUtils
SVGElem(name, attrs, children, text) == [name |-> name, attrs |-> attrs, children |-> children, innerText |-> text]
LOCAL Shape(name, numbers, attrs, text) ==
  SVGElem(name, [key \in DOMAIN numbers |-> ToString(numbers[key])] @@ attrs, <<>>, text)
Line(x1, y1, x2, y2, attrs) == Shape("line", [x1 |-> x1, y1 |-> y1, x2 |-> x2, y2 |-> y2], attrs, "")
Circle(x, y, radius, attrs) == Shape("circle", [cx |-> x, cy |-> y, r |-> radius], attrs, "")
Rect(x, y, width, height, attrs) == Shape("rect", [x |-> x, y |-> y, width |-> width, height |-> height], attrs, "")
Text(x, y, text, attrs) == Shape("text", [x |-> x, y |-> y], attrs, text)
Image(x, y, width, height, link, attrs) ==
  [Rect(x, y, width, height, ("xlink:href" :> link) @@ attrs) EXCEPT !.name = "image"]
Group(children, attrs) == SVGElem("g", attrs, children, "")
Svg(children, attrs) == SVGElem("svg", attrs, children, "")
SVGDoc(child, x, y, width, height, attrs) ==
  LET box == ToString(x) \o " " \o ToString(y) \o " " \o ToString(width) \o " " \o ToString(height)
      own == [viewBox |-> box, xmlns |-> "http://www.w3.org/2000/svg"]
  IN  Svg(<<child>>, own @@ ("xmlns:xlink" :> "http://www.w3.org/1999/xlink") @@ attrs)
SVGSerialize(picture, prefix, number) ==
  Serialize(SVGElemToString(picture), prefix \o zeroPadN(number, 3) \o ".svg",
            [format |-> "TXT", charset |-> "UTF-8", openOptions |-> <<>>])
\* The published definition allows any layout. This one is a circle that fits into the view.
NodesOfDirectedMultiGraph(nodes, edges, options) ==
  LET x == options.view_width \div 2
      y == options.view_height \div 2
      RECURSIVE Placed(_)
      Placed(rest) ==
        IF rest = {} THEN <<>>
        ELSE LET node == CHOOSE node \in rest : TRUE
                 radius == (3 * (IF x < y THEN x ELSE y)) \div 4
             IN  (node :> NodeOfRingNetwork(x, y, radius, Cardinality(rest), Cardinality(nodes)))
                   @@ Placed(rest \ {node})
  IN  Placed(nodes)
`;

export const html = tla`
LOCAL INSTANCE Sequences
LOCAL INSTANCE SequencesExt
\* Empty texts at the start get no separator.
LOCAL Joined(texts, gap) == FoldSeq(LAMBDA text, all : (IF all = "" THEN "" ELSE all \o gap) \o text, "", texts)
LOCAL Lines(texts) == Joined(texts, "\n")
LOCAL Enclosed(first, texts, last) == first \o "\n" \o Lines(texts) \o "\n" \o last
LOCAL Set(name, value) == " " \o name \o "=\"" \o value \o "\""
LOCAL Div(id, attributes, children) == Enclosed("<div" \o Set("id", id) \o attributes \o ">", children, "</div>")
LOCAL Classes(first, others) == Set("class", first \o " " \o Joined(others, " "))
HTMLFill(template, pairs) == FoldSeq(LAMBDA pair, text : ReplaceFirstSubSeq(pair[2], pair[1], text), template, pairs)
HTMLNewLine == "<br>"
HTMLAttribute(name, value) == name \o ": " \o value \o ";"
HTMLSize(width, height) == HTMLAttribute("width", width) \o " " \o HTMLAttribute("height", height)
HTMLFlexCenterAttributes == "display: flex;\nalign-items: center;\njustify-content: center;"
HTMLClass(name, attributes) == Enclosed(name \o " {", attributes, "}")
HTMLDefaultStyle == Lines(<<HTMLClass(".default_grid", <<"display: grid;">>),
                            HTMLClass(".default_box", <<"border: 1px solid black;">>),
                            HTMLClass(".default_circle", <<"border-radius: 50%;">>)>>)
HTMLStyleSheet(classes) == Enclosed("<style type=\"text/css\">", <<HTMLDefaultStyle, Lines(classes)>>, "</style>")
HTMLScript(children) == Enclosed("<script>", children, "</script>")
HTMLScriptFile(name) == "<script" \o Set("src", name) \o "></script>"
HTMLLink(name, type) == "<link" \o Set("href", name) \o Set("rel", type) \o "/>"
HTMLHeader(title, links, classes) ==
  Enclosed("<head>\n<meta charset=\"UTF-8\">",
           <<"<title>" \o title \o "</title>", Lines(links), HTMLStyleSheet(classes)>>, "</head>")
HTMLBody(body) == Enclosed("<body>", <<body>>, "</body>")
HTMLDocument(header, body, scripts) == Lines(<<"<!DOCTYPE html>\n<html>", header, body, Lines(scripts), "</html>">>)
HTMLFrame(id, children) == Div(id, "", children)
HTMLGridContainer(id, classes, children) == Div(id, Classes("default_grid", classes), children)
HTMLBox(id, classes, size, children) == Div(id, Classes("default_box", classes) \o Set("style", size), children)
HTMLCircle(id, classes, size, children) == HTMLBox(id, Cons("default_circle", classes), size, children)
HTMLText(id, text) == Enclosed("<span" \o Set("id", id) \o ">", <<text>>, "</span>")
HTMLSVG(id, box, size, picture) ==
  Enclosed("<svg" \o Set("id", id) \o Set("viewBox", box) \o Set("style", size) \o ">", <<picture>>, "</svg>")
LOCAL Element(id) == "document.getElementById(\"" \o id \o "\")"
HTMLJSLineElems(from, to) == Element(from) \o ", " \o Element(to)
LOCAL Arrow(from, to, gap, color, options) ==
  "new LeaderLine(" \o HTMLJSLineElems(from, to) \o gap \o "{color: '" \o color \o "', size: " \o options \o "})"
HTMLJSLine(from, to, color, size) == Arrow(from, to, ", ", color, size)
HTMLJSLineDash(from, to, color, size) == Arrow(from, to, ",  ", color, size \o ", dash: true")
HTMLJSKeyListener(events) ==
  Enclosed("window.onkeyup = function(event) {\nlet key = event.key.toUpperCase();", events, "}")
HTMLJSNavigationKey(key, file) ==
  Enclosed("if(key == '" \o key \o "'){", <<"window.location.replace(\"" \o file \o "\");">>, "}")
`;
