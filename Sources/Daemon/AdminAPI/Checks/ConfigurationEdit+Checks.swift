public import ClusterModel

extension ConfigurationEdit {
    /// False if it cannot add or change anything that `ChangeChecks` checks, so that it can go straight to the leader.
    public var needsChecks: Bool {
        switch self {
        case .createResource, .replaceResource, .replaceResources, .cloneResource, .createClone, .createFenceDevice,
            .replaceFenceDevice, .createListener, .replaceListener, .storeListener, .storeAlert, .replaceAll:
            true
        case .setProperty, .setStandby, .setMaintenance, .addNode, .removeNode, .setRole, .setAddresses, .setAttributes,
            .setNodeUtilization, .deleteResource, .setEnabled, .setManaged, .setResourceUtilization, .addToGroup,
            .removeFromGroup, .uncloneResource, .addLocation, .addColocation, .addOrder, .addLocationRule, .addOrderSet,
            .addColocationSet, .deleteConstraint, .nodeCheck, .notifyScript, .deleteFenceDevice, .setFenceDevices,
            .addFencingLevel, .removeFencingLevels, .deleteListener, .addServer, .replaceServer, .removeServer,
            .setServer, .drainServer, .drainServers, .undrainServers, .storeRuleFiles, .removeRuleFile, .storeUser,
            .removeUser, .deleteAlerts:
            false
        }
    }
}

extension AdminRequest {
    /// The plain edit that a `checkedEdit` commits; any other request as it is.
    public var withoutChecks: AdminRequest {
        guard case .checkedEdit(let edit, let expected, dryRun: false) = self else { return self }
        return .edit(edit, expected: expected)
    }
}

extension AdminFailure {
    /// The same, marked with `isUnchecked`.
    public var unchecked: AdminFailure {
        var result: AdminFailure = self
        result.isUnchecked = true
        return result
    }
}
