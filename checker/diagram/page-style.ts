/** The style sheet of the page. The script sets `--lane` and `--gutter`. */
export const pageStyle = `
:root { color-scheme: light dark; --paper: #fff; --panel: #f6f7f9; --ink: #1c2330; --faint: #5d6778; --rule: #d5dae2;
  --box: #e8f0fd; --accent: #1f5fc4; --bad: #b3261e; --bad-box: #fdeceb; }
@media (prefers-color-scheme: dark) {
  :root { --paper: #14171c; --panel: #1c2027; --ink: #e4e8ee; --faint: #9aa4b4; --rule: #39404c;
    --box: #1e3050; --accent: #82b1ff; --bad: #ff958c; --bad-box: #43201e; }
}
* { box-sizing: border-box; }
body { margin: 0; height: 100vh; display: grid; grid-template: auto minmax(0, 1fr) / minmax(0, 1fr) var(--aside, 26vw);
  font: 14px/1.4 system-ui, sans-serif; color: var(--ink); background: var(--paper); }
body:has(#verdict.failed) { --aside: min(40vw, 640px); }
@media (max-width: 800px) { body { grid-template: auto minmax(0, 3fr) minmax(0, 2fr) / minmax(0, 1fr); } }
header { grid-column: 1 / -1; padding: 10px 16px; border-bottom: 1px solid var(--rule); overflow-wrap: anywhere; }
h1, h2 { margin: 0; font-size: 16px; }
p { margin: 2px 0; }
button, input { font: inherit; }
button, summary { cursor: pointer; }
#verdict.failed { color: var(--bad); }
#notes ul { max-height: 20vh; overflow: auto; }
#filters { display: flex; flex-wrap: wrap; align-items: center; gap: 6px 16px; margin-top: 6px; }
#processes div { position: absolute; z-index: 3; max-height: 60vh; overflow: auto; padding: 8px 12px;
  background: var(--panel); border: 1px solid var(--rule); }
#processes label { display: block; }
#count, #notes, .place, dt, .number { color: var(--faint); }
main { overflow: auto; outline: none; }
#lanes { position: sticky; top: 0; z-index: 2; display: flex; width: max-content; min-width: 100%;
  padding-left: var(--gutter); background: var(--panel); border-bottom: 1px solid var(--rule); }
#lanes div { width: var(--lane); padding: 6px; text-align: center; font-size: 12px; font-weight: 600; overflow-wrap: anywhere; }
#sheet { position: relative; margin-left: var(--gutter);
  background: linear-gradient(90deg, var(--rule) 1px, transparent 1px) calc(var(--lane) / 2) 0 / var(--lane) 100px; }
svg { position: absolute; width: 100%; height: 100%; pointer-events: none; }
marker { fill: var(--accent); }
line { stroke: var(--accent); stroke-width: 1.2; marker-end: url(#head); }
line.dependency { stroke: var(--faint); stroke-dasharray: 3 4; }
line.selected { stroke-width: 2.6; }
.number { position: absolute; right: 100%; font-size: 11px; line-height: 24px; }
.box { position: absolute; height: 24px; padding: 0 4px; overflow: hidden; text-overflow: ellipsis; white-space: nowrap;
  font-size: 12px; color: inherit; background: var(--box); border: 1px solid var(--accent); border-radius: 5px; }
.box.aborted { color: var(--faint); background: var(--paper); border: 1px dashed var(--faint); }
.box.marker { background: var(--panel); border-color: var(--faint); border-radius: 12px; }
.box.failed { color: var(--bad); background: var(--bad-box); border-color: var(--bad); font-weight: 600; }
.box.selected { outline: 2px solid var(--ink); outline-offset: 1px; }
aside { overflow: auto; padding: 12px 16px; background: var(--panel); border-left: 1px solid var(--rule); overflow-wrap: anywhere; }
aside button { display: block; margin-top: 6px; padding: 0; border: 0; background: none; color: var(--accent);
  text-align: left; text-decoration: underline; }
pre, dd { font: 12px/1.45 ui-monospace, monospace; white-space: pre-wrap; }
pre { padding: 8px; background: var(--bad-box); border-left: 3px solid var(--bad); }
dd { margin: 0 0 6px 12px; }
`;
