/**
 * The chaos job: kills nodes of a cluster by a seeded schedule while clients record their requests
 * and the answers, and checks whether these can have come from one store that does one operation at
 * a time.
 *
 * <p><b>Enters:</b> flags and environment variables ({@link dev.kvorum.chaos.ChaosOptions}).
 * <b>Leaves:</b> a report on standard output and in a folder, an Event, and an {@link
 * dev.kvorum.chaos.outcome.Exit}. {@code docs/operate/chaos.md} is the user's manual.
 *
 * <p><b>How it is laid out.</b> These packages are pure: {@code schedule} (which nodes to kill, and
 * when), {@code history} (requests and answers; only its recorder has a clock), {@code checker}
 * (whether a history is linearizable), {@code outcome} (what a run proves) and {@code report} (text
 * and pages for people). These do I/O: {@code run} (clients and strikes), {@code admin} (the nodes'
 * admin ports) and {@code kube} (the API server). Nothing here uses the node's code: it sees a
 * cluster as any client does.
 */
package dev.kvorum.chaos;
