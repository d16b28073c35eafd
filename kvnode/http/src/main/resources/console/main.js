import { activityPage } from "./activity/page.js";
import { start } from "./app/frame.js";
import { keysPage } from "./keys/page.js";
import { keyspacesPage } from "./keyspaces/page.js";
import { nodesPage } from "./nodes/page.js";
import { overviewPage } from "./overview/page.js";
import { topPage } from "./top/page.js";

start([overviewPage, nodesPage, keyspacesPage, keysPage, topPage, activityPage]);
