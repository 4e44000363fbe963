import type { Diagram } from './diagram.ts';
import { pageScript } from './page-script.ts';
import { pageStyle } from './page-style.ts';

/** The start of every page. It identifies a file that may be overwritten. */
export const pageMark = '<!doctype html>\n<!-- A trace drawn by mpcal-ts. -->';

/** One HTML file that needs no network and no other file. */
export function diagramPage(diagram: Diagram): string {
  // A logged value may contain "</script>".
  const data = JSON.stringify(diagram).replaceAll('<', '\\u003c');
  return `${pageMark}
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Trace</title>
<style>${pageStyle}</style>
</head>
<body>
<header>
  <h1 id="title"></h1>
  <p id="verdict"></p>
  <details id="notes"><summary></summary><ul></ul></details>
  <div id="filters">
    <input id="search" type="search" placeholder="Filter by label or value" aria-label="Filter by label or value">
    <details id="processes"><summary>Processes</summary><div>
      <p><button id="all">All</button> <button id="none">None</button></p>
    </div></details>
    <label><input id="grouped" type="checkbox"> One lane per node</label>
    <label><input id="aborted" type="checkbox"> Aborted attempts</label>
    <label><input id="messages" type="checkbox"> Only messages</label>
    <label><input id="dependencies" type="checkbox"> Other dependencies</label>
    <button id="failure">Go to failure</button>
    <span id="count" role="status"></span>
  </div>
</header>
<main id="view" tabindex="0" aria-label="Events">
  <div id="lanes"></div>
  <div id="sheet">
    <svg aria-hidden="true">
      <marker id="head" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="9" markerHeight="9" markerUnits="userSpaceOnUse" orient="auto">
        <path d="M0 0L8 4L0 8z"/>
      </marker>
      <g id="arrows"></g>
    </svg>
    <div id="boxes"></div>
  </div>
</main>
<aside id="details" aria-live="polite">Select an event to see its values. The up and down keys move between events.</aside>
<script id="data" type="application/json">${data}</script>
<script type="module">${pageScript()}</script>
</body>
</html>
`;
}
