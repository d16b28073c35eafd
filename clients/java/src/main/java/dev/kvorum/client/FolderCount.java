package dev.kvorum.client;

/** The size of one folder: see {@link Keyspace#countFolders}. */
public record FolderCount(ListItem.Folder folder, Count count) {}
