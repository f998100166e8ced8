/**
 * The result of a namenode's message about its role: the namenode is now the active one and the last one was another, its
 * claim is older than the accepted one, or neither.
 */
export type ClaimVerdict = 'taken' | 'older' | 'nothing new';

/**
 * Chooses the namenode that this datanode obeys (BPOfferService.updateActorStatesFromHeartbeat). It is the one that
 * claims to be active with a higher transaction id than all earlier claims, as long as it keeps claiming that.
 */
export class ActiveNamenodeTracker<Namenode> {
  private chosen: Namenode | null = null;
  /** The highest transaction id with which a namenode has claimed to be active, and that namenode. */
  private lastClaim = -1;
  private lastChosen: Namenode | null = null;

  /** The active namenode; null while there is none. */
  get active(): Namenode | null {
    return this.chosen;
  }

  get believedTxid(): number {
    return this.lastClaim;
  }

  /**
   * Accepts a namenode as active without a transaction id if there is no other one
   * (BPOfferService.verifyAndSetNamespaceInfo).
   */
  presume(namenode: Namenode): void {
    this.chosen ??= namenode;
  }

  /** From now on, `by` speaks for the same namenode as `namenode` did. */
  replace(namenode: Namenode, by: Namenode): void {
    if (this.chosen === namenode) this.chosen = by;
    if (this.lastChosen === namenode) this.lastChosen = by;
  }

  /** The namenode is no longer reached this way. It may go on at another address, with the same transaction id. */
  forget(namenode: Namenode): void {
    if (this.chosen === namenode) this.chosen = null;
    if (this.lastChosen !== namenode) return;
    this.lastChosen = null;
    this.lastClaim--;
  }

  /** Handles the role in the answer to a heartbeat. */
  onHeartbeatResponse(namenode: Namenode, claims: boolean, txid: number): ClaimVerdict {
    let verdict: ClaimVerdict = 'nothing new';
    if (claims && this.chosen !== namenode) {
      // A leader that was unsure about its role for a moment may continue with the same id. In an idle cluster it gets
      // no newer id.
      if (txid < this.lastClaim || (txid === this.lastClaim && namenode !== this.lastChosen)) return 'older';
      this.chosen = namenode;
      if (namenode !== this.lastChosen) verdict = 'taken';
    } else if (!claims && this.chosen === namenode) this.chosen = null;
    if (this.chosen === namenode) {
      this.lastClaim = txid;
      this.lastChosen = namenode;
    }
    return verdict;
  }
}
