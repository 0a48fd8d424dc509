/** Colours have a contrast of at least 4.5 to 1 in both schemes, and never say anything that the text does not. */
export const pageStyle: string = `
:root {
  --back: #f6f7f8; --card: #fff; --text: #1b1f23; --dim: #59636e; --line: #dfe3e7;
  --good: #116b3c; --warn: #8a5200; --bad: #b3201b; --alarm: #fdecea;
  --n0: #2f6fb3; --n1: #4f8f5b; --n2: #8a63b8; --n3: #ad7a1f; --n4: #2b8c96; --n5: #77808a; --away: #d32f2f;
}
@media (prefers-color-scheme: dark) {
  :root {
    --back: #121518; --card: #1b1f24; --text: #e6e9ec; --dim: #9aa5b1; --line: #30363d;
    --good: #5fd08f; --warn: #f1b44c; --bad: #ff8a80; --alarm: #3a1d1c;
    --n0: #5b9bde; --n1: #6cae78; --n2: #ab87d6; --n3: #cf9b3f; --n4: #4fb0ba; --n5: #929ca6; --away: #ff5449;
  }
}
* { box-sizing: border-box; }
body { margin: 0; background: var(--back); color: var(--text); font: 15px/1.45 system-ui, sans-serif; overflow-wrap: anywhere; }
main { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 33rem), 1fr)); gap: 1rem; align-items: start; max-width: 84rem; margin: auto; padding: 1rem; }
header, footer, .notice, #problems, #failovers, #events, #notes { grid-column: 1 / -1; }
header { display: flex; flex-wrap: wrap; align-items: baseline; gap: 0 1rem; }
h1, h2, p, ul, ol { margin: 0; }
h1 { font-size: 1.5rem; }
h2 { font-size: 1.05rem; margin-bottom: .5rem; }
ul, ol { padding: 0; list-style: none; }
section { background: var(--card); border: 1px solid var(--line); border-radius: .5rem; padding: .75rem 1rem; min-width: 0; }
code { display: inline-block; font: .9em/1.4 ui-monospace, monospace; background: var(--back); border: 1px solid var(--line); border-radius: .25rem; padding: .1rem .4rem; margin: .2rem 0; user-select: all; }
.state { font: 600 1.25rem/1.45 system-ui, sans-serif; }
.good { color: var(--good); }
.warn { color: var(--warn); }
.bad { color: var(--bad); }
.dim, caption { color: var(--dim); }
.notice { background: var(--alarm); border: 2px solid var(--bad); border-radius: .5rem; padding: .75rem 1rem; }
.notice > p:first-child, #offline { font: 600 1rem/1.45 system-ui, sans-serif; }
#offline { position: sticky; top: 0; }
#offline[hidden] { display: none; }
.problems li { border-left: .25rem solid var(--line); padding: .1rem .75rem; margin: .5rem 0; }
.problems .critical { border-color: var(--bad); }
.problems .warning { border-color: var(--warn); }
summary { cursor: pointer; color: var(--dim); }
table { width: 100%; border-collapse: collapse; }
caption { position: absolute; clip-path: inset(50%); width: 1px; height: 1px; overflow: hidden; }
th, td { text-align: left; vertical-align: top; padding: .3rem .75rem .3rem 0; border-top: 1px solid var(--line); font: inherit; }
thead th { border: 0; color: var(--dim); font-size: .85em; padding-top: 0; white-space: nowrap; }
tbody th { font: 600 1em/1.45 system-ui, sans-serif; min-width: 5.5rem; }
.short { white-space: nowrap; }
time { font-variant-numeric: tabular-nums; color: var(--dim); white-space: nowrap; }
.events li { border-top: 1px solid var(--line); padding: .25rem 0; }
.bars { margin-bottom: 1rem; }
.bar { display: flex; align-items: center; gap: .75rem; margin: .25rem 0; }
.bar span { flex: 0 0 9rem; }
.axis { display: flex; justify-content: space-between; margin-left: 9.75rem; font-size: .85em; }
svg { flex: 1; min-width: 0; height: 1.1rem; border-radius: .2rem; background: var(--line); }
.key { display: flex; flex-wrap: wrap; gap: 0 1rem; font-size: .85em; }
.key li::before { content: ''; display: inline-block; width: .8em; height: .8em; margin-right: .35em; background: var(--colour); }
rect { fill: var(--colour); }
rect.away { stroke: var(--colour); stroke-width: 2px; vector-effect: non-scaling-stroke; }
.n0 { --colour: var(--n0); } .n1 { --colour: var(--n1); } .n2 { --colour: var(--n2); }
.n3 { --colour: var(--n3); } .n4 { --colour: var(--n4); } .n5 { --colour: var(--n5); }
.away { --colour: var(--away); }
@media (max-width: 40rem) {
  main { padding: .5rem; gap: .5rem; }
  thead th, .short { white-space: normal; overflow-wrap: normal; }
  section { overflow-x: auto; }
  .wide { display: none; }
  th, td { padding-right: .4rem; }
  tbody th { min-width: 3.5rem; }
  #resources tbody th { min-width: 5.2rem; }
  .bar span { flex-basis: 5.5rem; }
  .axis { margin-left: 6.25rem; }
  .lines thead { display: none; }
  .lines tr { display: block; border-top: 1px solid var(--line); padding: .25rem 0; }
  .lines th, .lines td { display: inline-block; border: 0; padding: 0 .75rem 0 0; min-width: 0; }
  .events time { display: block; font-size: .85em; }
}
`;
