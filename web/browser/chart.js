// A forecast chart with its band. Drag to zoom in, double-click to zoom out. Loaded only on screens that have a chart.
import uPlot from '/page/uplot.js';

/**
 * What `chart-data.ts` sends.
 * @typedef {{ rows: number[][], limit: number | null, top: number, ticks: number[], labels: string[], limitSays: string, bandSays: string }} ChartData
 */

const reloadMs = 15_000;
const dark = matchMedia('(prefers-color-scheme: dark)');
const style = getComputedStyle(document.body);
const colour = (name = '') => style.getPropertyValue(`--${name}`);
const font = (scale = 1) => `${Math.round(0.75 * scale * Number.parseFloat(style.fontSize))}px ${style.fontFamily}`;

class ForecastChart extends HTMLElement {
  /** @type {uPlot | undefined} */ plot;
  /** @type {ChartData | null} */ #data = null;
  #timer = 0;
  #draw = () => {
    if (this.#data === null || !this.isConnected) return;
    const { rows } = this.#data;
    const column = (index = 0) => rows.map((row) => row[index]);
    this.plot?.destroy();
    this.plot = new uPlot(optionsOf(this.#data, this), [column(0), ...[1, 2, 3, 4].map(column)], this);
  };
  #resizeObserver = new ResizeObserver(this.#draw);

  connectedCallback() {
    this.#load();
    // Do not reload while the tab is hidden or the user hovers over the chart.
    this.#timer = setInterval(() => document.hidden || this.matches(':hover') || this.#load(), reloadMs);
    this.#resizeObserver.observe(this);
    dark.addEventListener('change', this.#draw);
  }

  disconnectedCallback() {
    clearInterval(this.#timer);
    this.#resizeObserver.disconnect();
    dark.removeEventListener('change', this.#draw);
    this.plot?.destroy();
    this.plot = undefined;
  }

  async #load() {
    // Errors are ignored: the web UI already shows when the daemon is unreachable.
    this.#data = await fetch(this.dataset.from ?? '')
      .then((response) => (response.ok ? response.json() : null))
      .catch(() => null);
    this.#draw();
  }
}

/**
 * @param {ChartData} data
 * @param {HTMLElement} container the chart's container
 * @returns {uPlot.Options}
 */
function optionsOf(data, container) {
  const rem = Number.parseFloat(style.fontSize);
  const axis = {
    stroke: colour('soft'),
    font: font(),
    gap: rem / 3,
    ticks: { show: false },
    grid: { stroke: colour('line'), width: 1 },
  };
  // With more points than pixels a hairline shows more, and is drawn several times as fast.
  const width = data.rows.length > container.clientWidth ? 1 / devicePixelRatio : rem / 8;
  const line = { stroke: colour('blue'), width, spanGaps: true, points: { show: false } };
  const edge = { ...line, stroke: 'transparent' };
  const days = (data.rows[data.rows.length - 1][0] - data.rows[0][0]) / 86_400;
  const timeZone = document.getElementById('bottom')?.dataset.zone ?? 'UTC';
  /** @type {Intl.DateTimeFormatOptions} */
  const fields =
    days > 5
      ? { month: 'short', day: 'numeric' }
      : { weekday: days > 1 ? 'short' : undefined, hour: '2-digit', minute: '2-digit', hourCycle: 'h23' };
  const time = new Intl.DateTimeFormat(document.documentElement.lang, { ...fields, timeZone });
  return {
    width: container.clientWidth,
    height: container.clientHeight,
    tzDate: (at) => uPlot.tzDate(new Date(1_000 * at), timeZone),
    padding: [1.25 * rem, null, null, null],
    legend: { show: false },
    cursor: { points: { show: false } },
    scales: { y: { range: [0, data.top] } },
    series: [{}, line, edge, { ...line, dash: [rem / 5, rem / 3] }, edge],
    bands: [{ series: [4, 2], fill: `${colour('blue')}30` }],
    axes: [
      {
        ...axis,
        size: 2 * rem,
        space: 5 * rem,
        grid: { show: false },
        values: (_, all) => all.map((at) => time.format(1_000 * at)),
      },
      { ...axis, size: 4 * rem, splits: () => data.ticks, values: () => data.labels },
    ],
    hooks: { draw: [(plot) => drawLabels(plot, data)] },
  };
}

/**
 * Labels the limit on its line, and the band above the plot, where no line can cross the label.
 * @param {uPlot} plot
 * @param {ChartData} data
 */
function drawLabels(plot, { limit, limitSays, bandSays }) {
  const { ctx, bbox } = plot;
  const gap = 0.375 * Number.parseFloat(style.fontSize) * devicePixelRatio;
  ctx.save();
  Object.assign(ctx, {
    font: font(devicePixelRatio),
    fillStyle: colour('blue'),
    textAlign: 'right',
    textBaseline: 'bottom',
  });
  const right = bbox.left + bbox.width;
  ctx.fillText(bandSays, right, bbox.top - gap / 2);
  ctx.fillStyle = `${colour('blue')}30`;
  if (bandSays) ctx.fillRect(right - ctx.measureText(bandSays).width - 4 * gap, bbox.top - 2.5 * gap, 3 * gap, 2 * gap);
  if (limit !== null) {
    const y = plot.valToPos(limit, 'y', true);
    Object.assign(ctx, {
      fillStyle: colour('red'),
      strokeStyle: colour('red'),
      lineWidth: gap / 6,
      textAlign: 'left',
    });
    ctx.setLineDash([gap, gap]);
    ctx.stroke(new Path2D(`M${bbox.left},${y}h${bbox.width}`));
    ctx.fillText(limitSays, bbox.left + gap, y - gap / 2);
  }
  ctx.restore();
}

customElements.define('forecast-chart', ForecastChart);
