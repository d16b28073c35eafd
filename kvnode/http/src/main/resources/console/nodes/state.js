import { duration } from "../ui/format.js";

/**
 * A node's state and its membership as one word.
 * @param {import('../app/types.js').ClusterNode} node
 * @returns {{ word: string, tone?: import('../ui/toast.js').Tone }}
 */
export function nodeState({ state, membership, silentMillis, replicas, disk }) {
  if (state === "silent") {
    if (membership.startsWith("dead")) return { word: "Dead", tone: "danger" };
    const time =
      silentMillis && ` for ${duration(Math.max(1, Math.round(silentMillis / 1000)) * 1000)}`;
    return { word: `Silent${time || ""}`, tone: "warning" };
  }
  if (state === "starting") return { word: "Starting", tone: "warning" };
  if (state === "warming-up") return { word: "Warming up", tone: "warning" };
  if (state === "unhealthy") return { word: "Unhealthy", tone: "danger" };
  if (state === "stopping") return { word: "Stopping", tone: "warning" };
  if (disk?.writable === false) return { word: "Disk full", tone: "danger" };
  if (membership.endsWith("draining")) return { word: replicas ? "Draining" : "Drained" };
  return { word: "Ready", tone: "ok" };
}
