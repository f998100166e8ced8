/**
 * The effect of a namenode's reported HA state: `taken` if it replaces another namenode as the active one, `older` if
 * its claim is older than the accepted claim, and `nothing new` otherwise.
 */
export type ActiveNamenodeClaimResult = 'taken' | 'older' | 'nothing new';

/**
 * Tracks which namenode is active (BPOfferService.updateActorStatesFromHeartbeat). A namenode is accepted when it
 * claims the active state with a higher transaction id than all earlier claims, and for as long as it repeats the
 * claim.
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
  presumeActive(namenode: Namenode): void {
    this.chosen ??= namenode;
  }

  /** Replaces `namenode` with `by`, which represents the same namenode at another address. */
  replace(namenode: Namenode, by: Namenode): void {
    if (this.chosen === namenode) this.chosen = by;
    if (this.lastChosen === namenode) this.lastChosen = by;
  }

  /**
   * Removes a namenode's address. The namenode may claim the active state at another one with the same transaction id.
   */
  forget(namenode: Namenode): void {
    if (this.chosen === namenode) this.chosen = null;
    if (this.lastChosen !== namenode) return;
    this.lastChosen = null;
    this.lastClaim--;
  }

  /** Processes the HA state in a heartbeat response. */
  onHeartbeatResponse(namenode: Namenode, claims: boolean, txid: number): ActiveNamenodeClaimResult {
    let verdict: ActiveNamenodeClaimResult = 'nothing new';
    if (claims && this.chosen !== namenode) {
      // A leader that briefly stopped claiming the active state may resume with the same transaction id, because the id
      // does not advance in an idle cluster.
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
