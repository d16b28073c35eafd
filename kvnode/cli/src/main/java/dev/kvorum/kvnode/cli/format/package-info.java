/**
 * Files with keys and values: NDJSON, the JSON of Consul and etcd, and tables such as CSV, as
 * people and spreadsheets save them.
 *
 * <p>{@link dev.kvorum.kvnode.cli.format.InputFile} finds encoding, separator and header from the
 * content, and opens a {@link dev.kvorum.kvnode.cli.format.RowReader}. {@link
 * dev.kvorum.kvnode.cli.format.ExportWriter} writes NDJSON and tables. A file that can be
 * understood in more than one way is refused with an {@link
 * dev.kvorum.kvnode.cli.format.UnreadableFileException} that names the line and the option that
 * decides.
 *
 * <p>Rows are read and written one by one, on the thread of the caller; the longest is a few
 * megabytes.
 */
package dev.kvorum.kvnode.cli.format;
