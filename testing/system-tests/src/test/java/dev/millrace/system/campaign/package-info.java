/// A mixed campaign on five nodes: several workloads under overlapping faults, and the checks of
/// what they saw. It begins at `MixedCampaignTest`.
@NullMarked
package dev.millrace.system.campaign;

import org.jspecify.annotations.NullMarked;
