// Draws each plot from its table, which the report generator has filled. This script computes no results.
"use strict";
(() => {
  const results = JSON.parse(document.getElementById("results").textContent);
  const contenders = [...new Set(results.table.map((row) => row.contender))];
  const dashes = [[], [8, 4], [2, 3], [10, 3, 2, 3], [5, 5], [1, 4]];
  const shapes = ["circle", "rectRot", "triangle", "rect", "cross", "star"];
  const charts = [];
  const number = new Intl.NumberFormat("en", { maximumSignificantDigits: 15 });

  const css = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

  function axis(title, more) {
    return {
      type: "linear",
      title: { display: true, text: title, color: css("--quiet") },
      ticks: { color: css("--quiet"), maxRotation: 0, autoSkipPadding: 12 },
      grid: { color: css("--grid") },
      border: { color: css("--line") },
      ...more,
    };
  }

  // A logarithmic axis with ticks at 1, 2 and 5 times each power of ten. A range that is too narrow
  // for two of them keeps the ticks of Chart.js.
  function logAxis(title) {
    const plain = axis(title);
    return {
      ...plain,
      type: "logarithmic",
      ticks: { ...plain.ticks, callback: (value) => number.format(value) },
      afterBuildTicks(scale) {
        const wanted = scale.max / scale.min > 300 ? [1] : [1, 2, 5];
        const round = scale.ticks.filter((tick) => wanted.includes(Number(tick.value.toExponential(6).split("e")[0])));
        if (round.length >= 2) scale.ticks = round;
      },
    };
  }

  // Scales percentiles by their number of nines, which spreads out the tail.
  const nines = (percentile) => Math.log10(100 / (100 - percentile));

  const axes = {
    linear: (title) => axis(title, { beginAtZero: true }),
    logarithmic: logAxis,
    percentile: (title) =>
      axis(title, {
        min: 0,
        ticks: {
          color: css("--quiet"),
          stepSize: 1,
          maxRotation: 0,
          callback: (value) => number.format(100 - 100 / 10 ** value),
        },
      }),
  };

  // Returns one line for each column of a table. The maximum has no place on a percentile axis.
  function lines(table, xScale) {
    const rows = [...table.tBodies[0].rows];
    const heads = [...table.querySelectorAll("[data-series]")];
    return heads.map((head) => {
      const { series, fault } = head.dataset;
      const style = contenders.indexOf(series) % 6;
      const repeated = heads.find((each) => each.dataset.series === series) !== head;
      const data = rows
        .map((row) => {
          const cell = row.cells[head.cellIndex];
          const x = Number(cell.dataset.x);
          return {
            x: xScale === "percentile" ? nines(x) : x,
            y: Number(cell.dataset.y),
            title: row.cells[0].textContent,
            text: cell.textContent,
          };
        })
        .filter((point) => Number.isFinite(point.x));
      return {
        label: head.textContent,
        data,
        fault,
        borderColor: css("--c" + style),
        backgroundColor: css("--c" + style),
        borderDash: repeated ? [1, 4] : dashes[style],
        borderWidth: repeated ? 3 : 2,
        pointStyle: shapes[style],
        pointRadius: rows.length <= 8 ? 4 : 0,
        pointHitRadius: 8,
      };
    });
  }

  // A Chart.js plugin that draws a vertical line at the time of each fault.
  function faults() {
    return {
      id: "faults",
      afterDatasetsDraw(chart) {
        const { ctx, chartArea: area, scales } = chart;
        ctx.save();
        ctx.font = "12px system-ui, sans-serif";
        const marks = chart.data.datasets
          .filter((line, i) => line.fault && chart.isDatasetVisible(i))
          .map((line) => scales.x.getPixelForValue(Number(line.fault)));
        ctx.strokeStyle = css("--bad");
        ctx.setLineDash([3, 3]);
        marks.forEach((x) => {
          ctx.beginPath();
          ctx.moveTo(x, area.top);
          ctx.lineTo(x, area.bottom);
          ctx.stroke();
        });
        if (marks.length > 0) {
          const text = "fault";
          const right = Math.min(...marks) - 5;
          const width = ctx.measureText(text).width;
          ctx.fillStyle = css("--ground");
          ctx.globalAlpha = 0.85;
          ctx.fillRect(right - width - 3, area.top + 2, width + 6, 17);
          ctx.globalAlpha = 1;
          ctx.fillStyle = css("--bad");
          ctx.fillText(text, right - width, area.top + 15);
        }
        ctx.restore();
      },
    };
  }

  function draw(figure) {
    const canvas = figure.querySelector("canvas");
    const { xTitle, xScale, yTitle, yScale } = canvas.dataset;
    return new Chart(canvas, {
      type: "line",
      data: { datasets: lines(figure.querySelector("table"), xScale) },
      options: {
        animation: false,
        responsive: true,
        maintainAspectRatio: false,
        interaction: { mode: "nearest", axis: "x", intersect: false },
        scales: { x: axes[xScale](xTitle), y: axes[yScale](yTitle) },
        plugins: {
          legend: {
            position: "top",
            align: "start",
            labels: {
              color: css("--ink"),
              usePointStyle: true,
              pointStyle: "line",
              pointStyleWidth: 36,
              // Show the line style in the legend, instead of the default point style.
              generateLabels: (chart) =>
                Chart.defaults.plugins.legend.labels.generateLabels(chart).map((label) => ({
                  ...label,
                  lineDash: chart.data.datasets[label.datasetIndex].borderDash,
                  lineWidth: chart.data.datasets[label.datasetIndex].borderWidth,
                })),
            },
          },
          tooltip: {
            callbacks: {
              title: (items) => items[0].raw.title,
              label: (item) => `${item.dataset.label}: ${item.raw.text}`,
            },
          },
        },
      },
      plugins: [faults()],
    });
  }

  const choice = document.getElementById("point");

  function all() {
    charts.splice(0).forEach((chart) => chart.destroy());
    if (choice) {
      for (const plots of document.querySelectorAll(".point")) plots.hidden = plots.dataset.point !== choice.value;
    }
    for (const figure of document.querySelectorAll("[data-plot]")) {
      if (!figure.closest("[hidden]")) charts.push(draw(figure));
    }
  }

  if (choice) choice.addEventListener("change", all);
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", all);
  const print = (on) => () => {
    document.documentElement.classList.toggle("printing", on);
    all();
  };
  addEventListener("beforeprint", print(true));
  addEventListener("afterprint", print(false));
  all();
})();
