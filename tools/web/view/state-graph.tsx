import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Graph, GraphEdge, GraphNode } from '../../../checker/session/protocol.ts';
import type { Exploration } from './exploration.ts';
import { counted } from './words.tsx';

const lineHeight = 14;
const zoomStep = 1.4;

/** The state graph, with the shown behaviour marked. Choosing a state goes there. */
export function StateGraph({
  exploration,
  graph,
}: {
  readonly exploration: Exploration;
  readonly graph: Graph;
}): JSX.Element {
  const { nodes, edges, width, height, isWhole, showsChanges } = graph;
  const { ids, path, diagram } = exploration.state;
  const current = ids[exploration.here.length - 1];
  const scroller = useRef<HTMLDivElement>(null);
  const [zoom, setZoom] = useState(1);
  const [pointed, point] = useState<string>();
  const fitting = (): number => {
    const { clientWidth = 0, clientHeight = 0 } = scroller.current ?? {};
    return Math.min(1, clientWidth / width, (clientHeight - 4) / height);
  };
  // Smaller text cannot be read.
  useLayoutEffect(() => setZoom(Math.max(0.8, fitting())), [graph]);
  useLayoutEffect(() => {
    const { x = 0, y = 0 } = nodes.find(({ id }) => id === current) ?? nodes[0] ?? {};
    scroller.current?.scrollTo(
      x * zoom - scroller.current.clientWidth / 2,
      y * zoom - scroller.current.clientHeight / 2,
    );
  }, [graph, current, zoom]);

  const walked = [
    ...ids,
    ...(diagram.boxes.length > ids.length && diagram.loop ? [ids[diagram.loop.to]] : []),
  ];
  const taken = new Set(walked.map((id, at) => `${walked[at - 1]}>${id}`));
  const visit = (node: GraphNode): void => {
    const at = ids.lastIndexOf(node.id);
    const move = exploration.state.steps?.enabled
      .flatMap(({ moves }) => moves)
      .find(({ id }) => id === node.id);
    // A successor of the selected state continues the behaviour. Any other state is reached by a shortest one.
    if (at >= 0) exploration.goTo(path.slice(0, at + 1));
    else
      exploration.goTo(
        move === undefined ? node.path : [...(exploration.state.steps?.path ?? []), move.index],
      );
  };
  const onKeyDown = (event: KeyboardEvent, node: GraphNode): void => {
    const { previousElementSibling: before, nextElementSibling: after } = event.currentTarget as Element;
    const next = { ArrowLeft: before, ArrowUp: before, ArrowRight: after, ArrowDown: after }[event.key];
    if (event.key === 'Enter' || event.key === ' ') visit(node);
    else if (next === undefined) return;
    (next as SVGElement | null)?.focus();
    event.preventDefault();
  };
  const isActive = ({ from }: GraphEdge): boolean => from === (pointed ?? current);
  const entry = nodes.find(({ id }) => id === current) ?? nodes[0];
  return (
    <div class="graph">
      <div class="controls">
        <button aria-label="Zoom out" onClick={() => setZoom(zoom / zoomStep)}>
          −
        </button>
        <button aria-label="Zoom in" onClick={() => setZoom(zoom * zoomStep)}>
          +
        </button>
        <button onClick={() => setZoom(fitting())}>Fit</button>
        <span class="faint">
          {isWhole
            ? `The whole model: ${counted(nodes.length, 'state')}.`
            : `The model is too large to draw. These ${counted(nodes.length, 'state')} come next; dashed ones lead further.`}
          {showsChanges && ' Each shows what the step to it changed.'}
        </span>
      </div>
      <div class="scroller" ref={scroller}>
        <svg
          width={width * zoom}
          height={height * zoom}
          viewBox={`0 0 ${width} ${height}`}
          role="group"
          aria-label="State graph"
        >
          {edges.map((edge) => (
            <Edge
              edge={edge}
              look={taken.has(`${edge.from}>${edge.to}`) ? 'taken' : isActive(edge) ? 'active' : ''}
            />
          ))}
          <g>
            {nodes.map((node) => (
              <g
                class={`node ${ids.includes(node.id) ? 'taken' : ''} ${node.isCut ? 'cut' : ''} ${node.problem ? 'failed' : ''}`}
                transform={`translate(${node.x - node.width / 2} ${node.y - node.height / 2})`}
                role="button"
                tabindex={node === entry ? 0 : -1}
                aria-current={node.id === current}
                aria-label={[...node.lines, node.problem ?? ''].join(' ').trim()}
                onClick={() => visit(node)}
                onPointerEnter={() => point(node.id)}
                onPointerLeave={() => point(undefined)}
                onFocusIn={() => point(node.id)}
                onFocusOut={() => point(undefined)}
                onKeyDown={(event) => onKeyDown(event, node)}
              >
                {node.problem && <title>{node.problem}</title>}
                <rect width={node.width} height={node.height} rx={node.path.length === 1 ? 12 : 3} />
                {node.lines.map((line, at) => (
                  <text x={6} y={(at + 1) * lineHeight + 2}>
                    {at < node.lines.length - 1 ? `${line} ` : line}
                  </text>
                ))}
              </g>
            ))}
          </g>
          <g class="edge" pointer-events="none">
            {edges
              .filter((edge) => edge.isNamed || isActive(edge))
              .map(({ x, y, label }) => (
                <text x={x} y={y}>
                  {label}
                </text>
              ))}
          </g>
        </svg>
      </div>
    </div>
  );
}

/** A smooth line through the points of the layout. */
function Edge({ edge, look }: { readonly edge: GraphEdge; readonly look: string }): JSX.Element {
  const { points, isMinor, x, y } = edge;
  const curves = points.map((point, at) => {
    const next = points[at + 1];
    if (at === 0 || next === undefined) return `${at === 0 ? 'M' : 'L'}${point.x} ${point.y}`;
    return `Q${point.x} ${point.y} ${(point.x + next.x) / 2} ${(point.y + next.y) / 2}`;
  });
  const [before = { x, y }, last = before] = points.slice(-2);
  const degrees = (Math.atan2(last.y - before.y, last.x - before.x) * 180) / Math.PI;
  return (
    <g class={`edge ${look} ${isMinor ? 'minor' : ''}`}>
      <path d={curves.join('')} />
      <path
        class="head"
        d="M0 0l-8 -3.5v7z"
        transform={`translate(${last.x} ${last.y}) rotate(${degrees})`}
      />
    </g>
  );
}
