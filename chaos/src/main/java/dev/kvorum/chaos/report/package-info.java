/**
 * Shows people how a run went, and why a history is not linearizable.
 *
 * <p><b>Enters:</b> a {@link dev.kvorum.chaos.outcome.RunRecord} with its {@link
 * dev.kvorum.chaos.outcome.Conclusion}; or a {@link dev.kvorum.chaos.checker.Verdict.Violated} or
 * {@link dev.kvorum.chaos.checker.SerializabilityChecker.Violation}. <b>Leaves:</b> text for a
 * terminal or a log, and HTML pages that load no other file and nothing from the network. All are
 * pure: the caller writes them somewhere. Golden files pin them.
 */
package dev.kvorum.chaos.report;
