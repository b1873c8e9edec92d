internal import Lab

extension Stage {
    /// Where clients find the database that moves with its disk.
    static let shopAddress = "10.99.0.51"
    /// The first member of the group: where it is, all of them are.
    static let storageResource = "Storage"
    /// A clone of which one copy is promoted; the name of that role in a status.
    static let promotedRole = "Scheduler:promoted"

    /// Makes a group of a disk, a database on it and its address, each by the agent that Pacemaker's users have for it.
    func setUpShop() throws {
        guard let first = hosts.first else { return }
        tell("\n== a database on a shared disk: a group of file system, database and virtual IP")
        let device = try lab.addSharedDisk(megabytes: 64)
        for host in hosts {
            try write("\(ServiceFiles.directory)/\(ServiceFiles.shopFile)", ServiceFiles.shopSettings, on: host)
        }
        try run(["sh", "-s"], on: first, input: ServiceFiles.shopDisk(device))
        let create = ["haven", "resource", "create", "--disabled"]
        let place = ["device=\(device)", "directory=\(ServiceFiles.shopDirectory)", "fstype=ext4"]
        try type(create + [Self.storageResource, "Filesystem"] + place, on: first)
        // A look at the disk's content needs the disk, which only one host has.
        let settings = [
            "binary=/usr/sbin/mariadbd", "config=\(ServiceFiles.directory)/\(ServiceFiles.shopFile)",
            "datadir=\(ServiceFiles.shopDirectory)/data", "user=root", "group=root", "log=/var/log/shop.log",
            "pid=/run/shop.pid", "socket=/run/shop.sock",
        ]
        try type(create + ["--force", "Database", "mysql"] + settings, on: first)
        try type(create + ["ShopAddress", "IPaddr2", "ip=\(Self.shopAddress)", "cidr_netmask=24"], on: first)
        let group = ["haven", "resource", "group", "add", "Shop"]
        try type(group + [Self.storageResource, "Database", "ShopAddress"], on: first)
        // Advice, so that the address does not wait for a database that shuts down.
        let beside = ["add", "Shop", "with", Self.addressResource, "score=1000"]
        try type(["haven", "constraint", "colocation"] + beside, on: first)
        try type(["haven", "resource", "enable", "Shop"], on: first)
    }

    /// Makes a clone of which the cluster promotes one copy, by the agent that Pacemaker has for trying that out.
    func setUpPromotable() throws {
        guard let first = hosts.first else { return }
        tell("\n== a promotable clone")
        try type(["haven", "resource", "create", "Scheduler", "ocf:pacemaker:Stateful", "promotable"], on: first)
    }
}
