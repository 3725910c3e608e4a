-- The tables of schema.prisma, in the form of Prisma's migrations. Its schema engine speaks to MySQL only
-- as a native program, which no package has.
CREATE TABLE `Customer` (
    `id` INTEGER NOT NULL AUTO_INCREMENT,
    `email` VARCHAR(191) NOT NULL,
    `active` BOOLEAN NOT NULL DEFAULT true,
    UNIQUE INDEX `Customer_email_key`(`email`),
    PRIMARY KEY (`id`)
) DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_ci;

CREATE TABLE `orders` (
    `id` VARCHAR(191) NOT NULL,
    `state` ENUM('NEW', 'PAID') NOT NULL DEFAULT 'NEW',
    `total` DECIMAL(10, 2) NOT NULL,
    `data` JSON NULL,
    `scan` LONGBLOB NULL,
    `count` BIGINT NOT NULL DEFAULT 0,
    `made` DATETIME(3) NOT NULL DEFAULT CURRENT_TIMESTAMP(3),
    `customerId` INTEGER NOT NULL,
    INDEX `orders_customerId_made_idx`(`customerId`, `made` DESC),
    PRIMARY KEY (`id`)
) DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_ci;

CREATE TABLE `Label` (
    `text` VARCHAR(20) NOT NULL,
    PRIMARY KEY (`text`)
) DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_ci;

CREATE TABLE `_LabelToOrder` (
    `A` VARCHAR(20) NOT NULL,
    `B` VARCHAR(191) NOT NULL,
    UNIQUE INDEX `_LabelToOrder_AB_unique`(`A`, `B`),
    INDEX `_LabelToOrder_B_index`(`B`)
) DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_ci;

ALTER TABLE `orders` ADD CONSTRAINT `orders_customerId_fkey` FOREIGN KEY (`customerId`)
    REFERENCES `Customer`(`id`) ON DELETE CASCADE ON UPDATE CASCADE;
ALTER TABLE `_LabelToOrder` ADD CONSTRAINT `_LabelToOrder_A_fkey` FOREIGN KEY (`A`)
    REFERENCES `Label`(`text`) ON DELETE CASCADE ON UPDATE CASCADE;
ALTER TABLE `_LabelToOrder` ADD CONSTRAINT `_LabelToOrder_B_fkey` FOREIGN KEY (`B`)
    REFERENCES `orders`(`id`) ON DELETE CASCADE ON UPDATE CASCADE;
