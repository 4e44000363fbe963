import { render } from 'preact';
import type { ComponentChild } from 'preact';

/** All rules are inside `.trace-view`. The colours follow the `color-scheme` of the host. */
const rules = `.trace-view {
  --paper: light-dark(#fff, #14171c); --panel: light-dark(#f6f7f9, #1c2027); --ink: light-dark(#1c2330, #e4e8ee);
  --faint: light-dark(#5d6778, #9aa4b4); --rule: light-dark(#d5dae2, #39404c); --accent: light-dark(#1f5fc4, #82b1ff);
  --chosen: light-dark(#dfeafc, #1e3050); --bad: light-dark(#b3261e, #ff958c); --bad-paper: light-dark(#fdeceb, #43201e);
  --good: light-dark(#17692f, #7ed694); --marked: light-dark(#fff0b3, #54470f); --loop: light-dark(#7a3fc0, #c9a4ff);
  --mono: 12px/1.5 ui-monospace, monospace;
  container-type: inline-size; display: grid; grid-template: auto minmax(min-content, 1fr) / minmax(0, 1fr); height: 100%; overflow: auto;
  font: 13px/1.4 system-ui, sans-serif; color: var(--ink); background: var(--paper); text-align: left;

  * { box-sizing: border-box; }
  h1, h2, h3, p, ul, pre { margin: 0; padding: 0; }
  h1 { font-size: 16px; } h2 { font-size: 14px; }
  h3 { margin: 12px 0 2px; font-size: 11px; letter-spacing: 0.04em; text-transform: uppercase; color: var(--faint); }
  pre, code { font: var(--mono); color: inherit; background: none; }
  mark { color: inherit; background: var(--marked); border-radius: 2px; }
  button, select, input:not([type=checkbox]), .picker summary { padding: 2px 10px; font: inherit; color: inherit;
    background: var(--paper); border: 1px solid var(--rule); border-radius: 5px; }
  input[type=checkbox] { margin: 0; vertical-align: -2px; }
  button, summary, label { cursor: pointer; }
  button:hover, button[aria-pressed=true] { background: var(--chosen); }
  button[aria-disabled=true] { color: var(--faint); background: none; opacity: 0.6; cursor: default; }
  :focus-visible { outline: 2px solid var(--accent); outline-offset: -2px; }
  button.link { padding: 0; color: var(--accent); background: none; border: 0; text-align: left; text-decoration: underline; outline-offset: 1px; }
  .hue0 { color: light-dark(#1f5fc4, #82b1ff); } .hue1 { color: light-dark(#a8500a, #ffb46b); }
  .hue2 { color: light-dark(#0c7268, #5fd4c6); } .hue3 { color: light-dark(#a82d7c, #f59ad3); }
  .hue4 { color: light-dark(#56700c, #b7d667); } .hue5 { color: light-dark(#5b4bc9, #b3a9ff); }
  .faint, .aborted { color: var(--faint); } .ok { color: var(--good); } .failed, button.failed { color: var(--bad); }
  .part { display: -webkit-inline-box; -webkit-box-orient: vertical; -webkit-line-clamp: 2; overflow: hidden; vertical-align: top; margin-left: 10px; }
  .part.whole, .move:focus-visible .part { -webkit-line-clamp: none; }
  .time { float: right; margin-left: 8px; font-size: 11px; font-variant-numeric: tabular-nums; }
  .badge { display: inline-block; max-width: calc(100% - 8px); overflow: hidden; text-overflow: ellipsis; vertical-align: middle; line-height: 16px;
    margin-left: 8px; padding: 0 7px; font-size: 12px; color: var(--loop); border: 1px solid; border-radius: 9px; white-space: nowrap; }
  .badge.failed { color: var(--bad); background: var(--bad-paper); }
  .problem { margin: 6px 0; padding: 6px 8px; white-space: pre-wrap; overflow-wrap: anywhere; background: var(--bad-paper); border-left: 3px solid var(--bad); }

  > header { display: block; padding: 4px 12px; border-bottom: 1px solid var(--rule); overflow-wrap: anywhere; }
  .controls { display: flex; flex-wrap: wrap; align-items: baseline; gap: 4px 8px; padding: 3px 0; }
  .controls > label { margin-left: 4px; }
  .controls input[type=search] { width: 170px; }
  .verdict { font-size: 14px; font-weight: 600; white-space: pre-wrap; }
  .verdict, .notes ul, .notice { max-height: 24vh; overflow: auto; }
  .notes ul { padding-left: 28px; }
  .activity { animation: trace-view-wait 0.3s step-end; }
  .picker div { position: absolute; z-index: 3; max-height: 50vh; overflow: auto; padding: 8px 12px; background: var(--panel);
    border: 1px solid var(--rule); border-radius: 5px; box-shadow: 0 4px 12px #0003; }
  .picker label { display: block; margin-top: 3px; }

  .panes { display: grid; contain: size; min-height: 360px;
    grid-template: "main side aside" minmax(0, 1fr) / min(var(--side-width, 100% - clamp(340px, 31%, 620px)), 100% - 120px) auto minmax(0, 1fr); }
  &.explorer .panes { grid-template-areas: "main side aside" "upper side aside" "steps side aside";
    grid-template-rows: min(var(--upper-height, 55%), 100% - 80px) auto minmax(0, 1fr); }
  &.explorer .panes.no-trace { grid-template: "steps" minmax(0, 1fr) / minmax(0, 1fr); > :not(.steps) { display: none; } }
  .splitter { z-index: 2; min-width: 7px; min-height: 7px; background: var(--panel); box-shadow: inset 0 0 0 1px var(--rule); cursor: row-resize; touch-action: none; }
  .splitter[aria-orientation=vertical] { cursor: col-resize; } .splitter:hover { background: var(--accent); }
  .upper { grid-area: upper; } .side { grid-area: side; }
  .timeline, .graph { grid-area: main; display: flex; min-width: 0; min-height: 0; }
  .scroller { position: relative; flex: 1; min-width: 0; overflow: auto; overflow-anchor: none; scrollbar-gutter: stable; }
  .headings, .sheet { min-width: calc(var(--gutter) + var(--lanes) + 200px); }
  .headings { position: sticky; top: 0; z-index: 2; display: flex; padding-left: var(--gutter); background: var(--panel); border-bottom: 1px solid var(--rule); }
  .headings div { flex: none; width: var(--lane); padding: 4px 2px; font-size: 12px; font-weight: 600; text-align: center; overflow-wrap: anywhere; }
  .upright div { max-height: 130px; padding: 4px 0; line-height: var(--lane); writing-mode: vertical-rl; text-align: end; white-space: nowrap; overflow: hidden; text-overflow: ellipsis; }
  .empty { padding: 16px; }
  .sheet { position: relative; }
  .sheet svg { position: absolute; left: 0; pointer-events: none; }
  .row { position: absolute; left: 0; right: 0; display: flex; padding: 4px 6px 4px 0; line-height: 20px; cursor: pointer; }
  .row.looping { background: color-mix(in srgb, var(--loop) 8%, transparent); }
  .row:hover { background: var(--panel); }
  .row[aria-selected=true] { background: var(--chosen); }
  .scroller[aria-activedescendant]:focus-visible { outline: none; .row[aria-selected=true] { outline: 2px solid var(--accent); outline-offset: -2px; } }
  .number { flex: none; width: var(--gutter); padding-right: 5px; font-size: 11px; color: var(--faint); text-align: right; }
  .text { flex: 1; min-width: 0; margin-left: calc(var(--lanes) + 6px); }
  .text, .move, .reads { overflow-wrap: anywhere; }
  .fold, .bar span { overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }
  .text i { font-style: normal; font-weight: 600; }
  .spoken { position: absolute; width: 1px; overflow: hidden; clip-path: inset(50%); }
  .life { stroke: currentColor; opacity: 0.3; }
  .dot { fill: currentColor; stroke: currentColor; stroke-width: 1.5; }
  .dot.aborted, .dot.wait, .dot.folded { fill: var(--paper); } .dot.marker { fill: var(--paper); stroke: var(--ink); stroke-width: 2.5; }
  .dot.failed { fill: var(--bad); stroke: var(--bad); stroke-width: 4; }
  .message, .dependency { fill: var(--faint); line { stroke: var(--faint); } }
  .dependency line { stroke-dasharray: 2 4; }
  g.selected { fill: var(--ink); line { stroke: var(--ink); stroke-width: 2; } }
  .unread path { fill: none; stroke: var(--faint); } .unread text { font-style: italic; fill: var(--faint); }
  .loop { fill: none; stroke: var(--loop); stroke-width: 2; }
  :where(.sheet, .edge) text { font-size: 11px; fill: var(--ink); stroke: var(--paper); stroke-width: 4; stroke-linejoin: round;
    paint-order: stroke; text-anchor: middle; dominant-baseline: central; }
  .minimap { flex: none; width: 44px; height: 100%; background: var(--panel); border-left: 1px solid var(--rule); cursor: pointer; touch-action: none;
    path { fill: currentColor; opacity: 0.55; } .marker { fill: var(--ink); } .failed { fill: var(--bad); }
    .window { fill: var(--ink); fill-opacity: 0.15; stroke: var(--ink); vector-effect: non-scaling-stroke; } }

  aside { grid-area: aside; display: flex; flex-direction: column; min-width: 0; min-height: 0; background: var(--panel); z-index: 2; }
  .tabs { display: flex; border-bottom: 1px solid var(--rule); }
  .tabs button { padding: 4px 12px; background: none; border: 0; border-radius: 0; }
  .tabs [aria-pressed=true] { font-weight: 600; box-shadow: inset 0 -2px var(--accent); }
  .panel { flex: 1; display: flex; flex-direction: column; min-height: 0; padding: 8px 12px; overflow: auto; overflow-wrap: anywhere; }
  .fields { display: block; margin-bottom: 4px; padding-left: 12px; }
  .values, .values ul { font: var(--mono); list-style: none; }
  .values li { position: relative; padding-left: 12px; }
  button.copy { position: absolute; top: 0; right: 0; font: 11px/18px system-ui, sans-serif; }
  .copy::before { content: "Copy"; } .copy.copied::before { content: "Copied"; }
  .selectable { display: block; user-select: all; }
  .values li.changed > b, .values li.changed > .fold > b { color: light-dark(#8a5a00, #f0c85a); }
  button.fold { display: block; width: calc(100% - 30px); margin-left: -12px; padding: 0; background: none; border: 0; text-align: left; }
  .fold::before { content: "▸" / ""; display: inline-block; width: 12px; color: var(--faint); }
  .fold[aria-expanded=true]::before { content: "▾" / ""; }
  .expression { display: flex; align-items: start; gap: 6px; margin-top: 2px; }
  .expression > :first-child { flex: 1; min-width: 0; font: var(--mono); }
  .source { position: relative; flex: 1; display: flex; gap: 10px; min-height: 0; overflow: auto; }
  .source pre { flex: none; white-space: pre; } .source .faint { text-align: right; user-select: none; }
  button.bar { display: flex; justify-content: space-between; gap: 8px; width: 100%; margin-top: 2px; padding: 0 6px; white-space: nowrap; border: 0; border-radius: 3px;
    background: linear-gradient(90deg, var(--chosen) var(--share), transparent 0); }

  .steps { grid-area: steps; min-width: 0; padding: 8px 12px; overflow: auto; }
  .steps .step { display: grid; grid-template-columns: minmax(0, 1fr) auto; align-items: baseline; gap: 10px; margin-top: 3px; }
  .steps .step > .link { font-size: 12px; }
  .move { display: block; width: 100%; margin-top: 2px; text-align: left; }
  .idle { margin-top: 6px; }
  .reads { display: block; padding-left: 12px; }
  .blocked p { overflow-wrap: anywhere; } .blocked code { background: var(--bad-paper); }
  .graph { flex-direction: column; } .graph .controls { padding: 4px 12px; }
  .graph .scroller { min-height: 0; } .graph svg { display: block; margin: auto; }
  .edge { color: var(--faint); path { fill: none; stroke: currentColor; } .head { fill: currentColor; } }
  .edge.minor path { opacity: 0.3; }
  .edge.active { color: var(--ink); } .edge:is(.active, .taken) path { opacity: 1; }
  .edge.taken { color: var(--accent); stroke-width: 2.5; }
  .node { cursor: pointer; outline-offset: 3px; rect { fill: var(--panel); stroke: var(--faint); } text { font: 11px ui-monospace, monospace; fill: var(--ink); white-space: pre; } }
  .node.taken rect { fill: var(--chosen); stroke: var(--accent); } .node.cut rect { stroke-dasharray: 4 3; }
  .node.failed rect { fill: var(--bad-paper); stroke: var(--bad); } .node[aria-current=true] rect { stroke-width: 3; }

  @container (width < 900px) {
    .steps .file { display: none; }
    .panes { grid-template: "main" min(var(--side-height, 60%), 100% - 80px) "side" auto "aside" minmax(0, 1fr) / minmax(0, 1fr); }
    &.explorer .panes { min-height: 480px; grid-template: "main main main" min(var(--upper-height, 50%), 100% - 80px) "upper upper upper" auto
      "steps side aside" minmax(0, 1fr) / min(var(--side-width, 56%), 100% - 120px) auto minmax(0, 1fr); }
  }
  /* The panes are as tall as they need to be, and the whole view scrolls. */
  @container (width < 560px) {
    .panes, &.explorer .panes { contain: none; min-height: auto; grid-template: "main" auto "upper" auto "steps" auto "side" auto "aside" 1fr / minmax(0, 1fr); }
    .timeline { height: var(--side-height); max-height: var(--side-height, 65vh); }
    &.explorer :is(.timeline, .graph) { height: var(--upper-height); max-height: var(--upper-height, 65vh); }
    .panes:not(.no-trace) .steps { height: var(--side-height); max-height: var(--side-height, 65vh); }
    .source { max-height: 65vh; flex: none; }
  }
}
@keyframes trace-view-wait { from { opacity: 0; } }`;

let sheet: CSSStyleSheet | undefined;

/** Renders into an element. The style sheet is adopted, because a Content Security Policy may forbid `<style>`. */
export function renderStyled(child: ComponentChild, element: HTMLElement): void {
  if (sheet === undefined) {
    sheet = new CSSStyleSheet();
    sheet.replaceSync(rules);
    document.adoptedStyleSheets.push(sheet);
  }
  render(child, element);
}
