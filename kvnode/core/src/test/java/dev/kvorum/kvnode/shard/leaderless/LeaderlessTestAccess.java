package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.peer.PeerRequestKind;

/** Lets the simulation look into requests between nodes. */
public final class LeaderlessTestAccess {

  private LeaderlessTestAccess() {}

  /** Whether a replica asks for writes that it has found in a journal. */
  public static boolean isFetch(byte[] request) {
    return request.length > 0
        && request[0] == (byte) PeerRequestKind.GET_VALUES.code()
        && ((ReplicaRequest.GetValues) ReplicaRequest.decode(request)).bytesMax()
            == JournalCopy.BYTES_MAX.get();
  }
}
