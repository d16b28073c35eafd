import { runningCard } from "../activity/operations.js";
import { gridCard } from "../grid/card.js";
import { followSelection, panelView } from "../grid/panel.js";
import { standbysCard } from "../keyspaces/standbys.js";
import { html } from "../lit.js";
import { withOverview } from "../ui/states.js";
import { chartsView } from "./charts.js";
import { healthCard } from "./health.js";
import { tilesView } from "./tiles.js";

/** @type {import('../app/frame.js').Page} */
export const overviewPage = {
  path: "overview",
  title: "Overview",
  icon: "overview",
  enter: followSelection,
  leave: followSelection,
  view: () =>
    withOverview(
      (overview) => html`
        ${healthCard(overview)} ${tilesView(overview)} ${standbysCard(overview)}
        <div class="with-panel">
          ${gridCard(overview)} ${panelView(overview)} ${runningCard(overview)} ${chartsView()}
        </div>
      `,
    ),
};
